import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { Chain, type CommitOf } from '../../src/chaos/chain.js';
import { ChainWitness } from '../../src/chaos/chain-witness.js';

const OURS = 'A'.repeat(40);
let server: Server | undefined;

afterEach(() => new Promise((resolve) => (server === undefined ? resolve(undefined) : server.close(resolve))));

/** A node that answers as CometBFT 0.38 does. */
async function node(answers: Record<string, unknown>): Promise<string> {
  const made = createServer((request, response) => {
    const result = answers[(request.url ?? '').slice(1)];
    response.end(JSON.stringify(result === undefined ? { error: { message: 'no such height' } } : { result }));
  });
  server = made;
  await new Promise<void>((resolve) => made.listen({ port: 0, host: '127.0.0.1' }, resolve));
  return `http://127.0.0.1:${(made.address() as AddressInfo).port}`;
}

function commit(signatures: readonly object[], round = 0) {
  return { signed_header: { commit: { round, signatures } } };
}

describe('the commit of a height', () => {
  const time = '2026-01-02T03:04:05.678901234Z';
  const others = { block_id_flag: 2, validator_address: 'B'.repeat(40), timestamp: time, signature: 'x' };
  const none = { block: { evidence: { evidence: [] } } };

  it('has the vote of the validator with its time', async () => {
    const ours = { ...others, validator_address: OURS };
    const url = await node({ 'commit?height=7': commit([others, ours], 1), 'block?height=7': none });
    const found = await new Chain(`${url}/`, OURS.toLowerCase()).commitOf(7);
    expect(found).toEqual({ height: 7, signedMs: Date.parse(time), round: 1, evidence: 0 });
  });

  it('has no vote if the validator was absent, or voted for no block', async () => {
    const absent = { block_id_flag: 1, validator_address: '', timestamp: '0001-01-01T00:00:00Z', signature: null };
    const nil = { ...others, block_id_flag: 3, validator_address: OURS };
    const url = await node({
      'commit?height=7': commit([others, absent]),
      'block?height=7': none,
      'commit?height=8': commit([others, nil]),
      'block?height=8': {
        block: {
          evidence: {
            evidence: [nil, others].map((vote) => ({
              type: 'tendermint/DuplicateVoteEvidence',
              value: { vote_a: vote },
            })),
          },
        },
      },
    });
    const chain = new Chain(url, OURS);
    expect((await chain.commitOf(7)).signedMs).toBeUndefined();
    expect(await chain.commitOf(8)).toMatchObject({ signedMs: undefined, nilMs: Date.parse(time), evidence: 1 });
    const asControl = new Chain(url, others.validator_address, OURS.toLowerCase());
    expect((await asControl.commitOf(7)).hasControlMissed).toBe(true);
    expect((await asControl.commitOf(8)).hasControlMissed).toBe(false);
  });

  it('is not taken from a node that is catching up', async () => {
    const url = await node({ status: { sync_info: { latest_block_height: '7', catching_up: true } } });
    await expect(new Chain(url, OURS).latest()).rejects.toThrow('is catching up');
  });

  it('cannot be read from a node that does not have it', async () => {
    await expect(new Chain(await node({}), OURS).commitOf(7)).rejects.toThrow('no such height');
  });
});

describe('the witness of a chain', () => {
  /** Makes a block a second. `missed`: heights without our vote. */
  function witness(missed: readonly number[]) {
    let nowMs = 0;
    const latest = () => Promise.resolve(10 + Math.floor(nowMs / 1000));
    const commitOf = (height: number): Promise<CommitOf> =>
      Promise.resolve({
        height,
        signedMs: missed.includes(height) ? undefined : height * 1000,
        round: 0,
        evidence: height === 13 ? 1 : 0,
      });
    const sleep = (ms: number) => {
      nowMs += ms;
      return Promise.resolve();
    };
    return { witness: new ChainWitness({ chain: { latest, commitOf }, nowMs: () => nowMs, sleep }), sleep };
  }

  it('names each height without a vote, once, and measures the time between votes', async () => {
    const { witness: made, sleep } = witness([11, 12]);
    await made.begin();
    await sleep(1000);
    expect(await made.longestGapMs()).toBe(3000);
    expect(made.problems().missed).toEqual(['height 11', 'height 12']);
    await made.begin();
    await made.longestGapMs();
    expect(made.problems().missed).toHaveLength(2);
  });

  it('takes evidence in a block for a double sign', async () => {
    const { witness: made, sleep } = witness([]);
    await made.begin();
    await sleep(3000);
    await made.longestGapMs();
    expect(made.problems().doubled).toEqual(['block 13 has evidence of a double sign']);
  });

  it('gives up if the chain has stopped', async () => {
    let nowMs = 0;
    const chain = { latest: () => Promise.resolve(5), commitOf: () => Promise.reject(new Error('not asked')) };
    const sleep = (ms: number) => {
      nowMs += ms;
      return Promise.resolve();
    };
    const made = new ChainWitness({ chain, nowMs: () => nowMs, sleep });
    await expect(made.longestGapMs()).rejects.toThrow('no new block for 120 s');
  });
});
