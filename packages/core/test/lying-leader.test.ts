/**
 * What a cosigner that claims to lead can put into the logs of the others. It must do no lasting
 * harm.
 */

import { describe, expect, it } from 'vitest';
import { foldRecords } from '../src/signing/storage/replay.js';
import { encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { CoreCluster } from './core-cluster.js';

/** How many indexes a snapshot may be ahead of a member's log (raft-ts, `acceptance-window.ts`). */
const INDEX_JUMP_MAX = 1n << 42n;
const LIAR = 'c4';
const HONEST = ['c1', 'c2', 'c3'];

/** The liar leads, and not in the first term. So its next frame soon reaches everybody. */
async function running(seed: number): Promise<CoreCluster> {
  const cluster = await CoreCluster.create({ seed, members: 4, threshold: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  for (let height = 1n; height <= 3n; height++) cluster.ask(cluster.leader() as string, cluster.vote({ height }));
  for (const to of ['c1', LIAR]) {
    cluster.input(cluster.leader() as string, (core) => core.transferLeadership(to));
    expect(cluster.run(1000, () => cluster.leader() === to)).toBe(true);
  }
  cluster.run(500);
  return cluster;
}

/**
 * In its next frames, the liar claims to lead the next term, and sends snapshots with these
 * indexes. They are of the first term or of the next one.
 */
function sendSnapshots(
  cluster: CoreCluster,
  indexes: Record<string, bigint>,
  data: Uint8Array,
  of: 'first' | 'next' = 'first',
): void {
  const untold = new Map(Object.entries(indexes));
  cluster.tamper = (from, to, frame) => {
    const index = untold.get(to);
    if (from !== LIAR || index === undefined) return;
    untold.delete(to);
    const term = cluster.core(to).status().term + 1n;
    const snapshot = { index, term: of === 'first' ? 1n : term, data };
    frame.raft.push(encodeRaftMessage({ type: 'snapshot', from, to, term, snapshot }));
  };
  expect(cluster.run(2000, () => untold.size === 0)).toBe(true);
  cluster.run(20);
}

describe('a lying leader', () => {
  it('that gave two of three members different false logs, ahead of the true one, costs no height once it has gone', async () => {
    const cluster = await running(1);
    sendSnapshots(cluster, { c1: 1_000_000n, c2: 2_000_000n }, new Uint8Array());
    cluster.kill(LIAR);
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    cluster.run(3000);
    for (let height = 10n; height < 14n; height++)
      expect(cluster.ask('c1', cluster.vote({ height })).kind).toBe('signed');
    for (const name of HONEST) {
      cluster.kill(name);
      cluster.start(name);
    }
    expect(cluster.ask('c1', cluster.vote({ height: 20n })).kind).toBe('signed');
    cluster.assertNoDoubleSign();
  });

  it('that pushed one log beyond the acceptance window of the others separates no member for good', async () => {
    const cluster = await running(3);
    // The acceptance window of c1 now begins at the end of its log. Those of the others began
    // before there was a log.
    cluster.kill('c1');
    cluster.start('c1');
    cluster.run(200);
    sendSnapshots(cluster, { c1: INDEX_JUMP_MAX + 3n }, new Uint8Array(), 'next');
    cluster.kill(LIAR);
    const signs = (height: bigint) =>
      cluster.run(20_000, () => cluster.ask('c1', cluster.vote({ height })).kind === 'signed');
    expect(signs(10n)).toBe(true);
    for (const name of HONEST) {
      const { snapshot } = foldRecords(cluster.member(name).disk).raft;
      expect(snapshot?.index).toBeGreaterThan(INDEX_JUMP_MAX);
    }
    cluster.assertNoDoubleSign();
  });

  it('cannot install a snapshot that a cosigner could not read after a restart', async () => {
    const cluster = await running(2);
    sendSnapshots(cluster, { c1: 1000n, c2: 1000n, c3: 1000n }, Uint8Array.of(0xff, 0xff));
    for (const name of HONEST) {
      expect(cluster.member(name).events).toContainEqual(expect.objectContaining({ kind: 'bad-frame', peer: LIAR }));
      expect(foldRecords(cluster.member(name).disk).raft.snapshot?.index).not.toBe(1000n);
      cluster.kill(name);
      cluster.start(name);
    }
    expect(cluster.ask('c1', cluster.vote({ height: 10n })).kind).toBe('signed');
  });

  it.each([
    ['refuses every vote of every follower, without a proof', { denied: 'no', notLeader: false }],
    ['says that it does not lead', { denied: '', notLeader: true }],
    ['answers with signatures that are none', { denied: '', notLeader: false }],
    ['answers nothing', undefined],
  ])('that %s costs no vote', async (_, answer) => {
    const cluster = await running(7);
    const empty = { signature: new Uint8Array(64), seconds: 0n, nanos: 0, extensionSignature: new Uint8Array() };
    cluster.tamper = (from, _to, frame) => {
      if (from !== LIAR) return;
      frame.forwardReplies =
        answer === undefined
          ? []
          : frame.forwardReplies.map(({ id }) => ({ id, ...empty, ...answer, proof: undefined }));
    };
    const kinds: (string | undefined)[] = [];
    for (let height = 10n; height < 30n; height++) {
      kinds.push(cluster.ask('c1', cluster.vote({ height })).kind);
      cluster.run(500);
    }
    expect(kinds.filter((kind) => kind !== 'signed')).toEqual([]);
  });

  it('that handles no request, but refuses each without a proof, is replaced during the first one', async () => {
    const cluster = await running(7);
    const refused: bigint[] = [];
    let refusals = 0;
    const empty = { signature: new Uint8Array(64), seconds: 0n, nanos: 0, extensionSignature: new Uint8Array() };
    cluster.tamper = (from, to, frame) => {
      if (to === LIAR) refused.push(...frame.forwardRequests.splice(0).map(({ id }) => id));
      if (from !== LIAR || to !== 'c1') return;
      refusals += refused.length;
      for (const id of refused.splice(0))
        frame.forwardReplies.push({ id, ...empty, denied: 'no', notLeader: false, proof: undefined });
    };
    expect(cluster.ask('c1', cluster.vote({ height: 10n })).kind).toBe('signed');
    expect(cluster.leader()).toBe('c1');
    // Later, the rule for a silent leader would replace it too.
    expect(refusals).toBe(3);
  });

  it('is believed at once if its refusal comes with the signature that rules the vote out', async () => {
    const cluster = await running(8);
    expect(cluster.ask(LIAR, cluster.vote({ height: 10n, block: 1 })).kind).toBe('signed');
    const sinceMs = cluster.nowMs;
    expect(cluster.ask('c1', cluster.vote({ height: 10n, block: 2 })).kind).toBe('denied');
    expect(cluster.nowMs - sinceMs).toBeLessThan(50);
    expect(cluster.leader()).toBe(LIAR);
  });
});
