import { encodeProposalSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { COUNTED_MAX, REQUESTS_AT_START } from '../../../core/src/signing/keys/node-height.js';
import type { CoreChain } from '../../../core/src/signing/types.js';
import { blockOf } from '../../../core/test/core-cluster.js';
import { CHAIN, voteOf } from '../../../core/test/epochs/epoch-cluster.js';
import { hashes } from '../../../home/src/hashes.js';
import { NodeKeys } from '../../src/cosigner/node-keys.js';

const [OLD, NEXT] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
const addressOf = (key: Uint8Array) => hashes.sha256(key).subarray(0, 20);

/** A cosigner whose chain switches at height 100. */
function cosigner(signed: bigint) {
  const known = {
    signed,
    tip: undefined as bigint | undefined,
    fromHeight: 100n as bigint | undefined,
    hasNext: true,
    look: () => {},
  };
  const chain = () =>
    // Only the public keys are read.
    ({
      group: { groupKey: OLD },
      next: known.hasNext ? { group: { groupKey: NEXT }, fromHeight: known.fromHeight } : undefined,
    }) as CoreChain;
  const lookout = { tip: () => known.tip, voting: () => {}, look: async () => known.look() };
  const node = () => {
    const keys = new NodeKeys(CHAIN, { chain, signedHeight: () => known.signed, lookout });
    const connection = new AbortController();
    const votes = (height: bigint, address?: Uint8Array) => keys.forSigning(voteOf(height), address, connection.signal);
    const asks = async (times = 1) => {
      for (let left = times; left > 1; left--) await keys.forNode();
      return await keys.forNode();
    };
    return { keys, connection, votes, asks };
  };
  return { known, node };
}

it('a vote goes by address, and a proposal by height', () => {
  const { keys, votes, connection } = cosigner(0n).node();
  expect([votes(99n, addressOf(NEXT)), votes(100n, addressOf(OLD))]).toEqual([NEXT, OLD]);
  expect([votes(99n, new Uint8Array(20)), votes(100n, new Uint8Array())]).toEqual([OLD, NEXT]);
  const proposal = {
    round: 0,
    polRound: -1,
    blockId: blockOf(1),
    timestamp: { seconds: 1n, nanos: 0 },
    chainId: CHAIN,
  };
  const proposes = (height: bigint) =>
    keys.forSigning(encodeProposalSignBytes({ ...proposal, height }), undefined, connection.signal);
  expect([proposes(99n), proposes(100n)]).toEqual([OLD, NEXT]);
  expect(keys.forRawBytes()).toEqual(NEXT);
});

it('a chain with one key names none', async () => {
  const { known, node } = cosigner(200n);
  known.hasNext = false;
  const { keys, votes, asks } = node();
  expect([votes(200n, addressOf(OLD)), await asks(), keys.forRawBytes()]).toEqual([undefined, undefined, undefined]);
});

describe('each node is told the key of its own next height', () => {
  it('also a lagging one', async () => {
    const { known, node } = cosigner(103n);
    known.tip = 102n;
    const [ahead, lagging] = [node(), node()];
    ahead.votes(99n);
    lagging.votes(98n);
    expect([await ahead.asks(), await lagging.asks()]).toEqual([NEXT, OLD]);
  });

  it.each([
    [98n, undefined, OLD],
    [99n, undefined, NEXT],
    [50n, 98n, OLD],
    [50n, 99n, NEXT],
    [99n, 97n, NEXT],
  ])('a fresh one, with %s signed and the tip at %s', async (signed, tip, key) => {
    const { known, node } = cosigner(signed);
    known.tip = tip;
    expect(await node().asks(REQUESTS_AT_START)).toEqual(key);
  });

  it('one that comes back from another cosigner', async () => {
    const { votes, connection, asks } = cosigner(99n).node();
    votes(98n);
    connection.abort();
    expect(await asks()).toEqual(NEXT);
  });

  it('one that has let the last height of the old key pass without a vote', async () => {
    const { votes, asks } = cosigner(98n).node();
    votes(98n);
    expect([await asks(), await asks()]).toEqual([OLD, NEXT]);
  });

  it('but not long before its height, however often it asks', async () => {
    const askingFrom = (height: bigint) => cosigner(height).node().asks(1000);
    const first = 99n - BigInt(COUNTED_MAX);
    expect([await askingFrom(first - 1n), await askingFrom(first)]).toEqual([OLD, NEXT]);
  });

  it('also if the height is found while it waits', async () => {
    const { known, node } = cosigner(99n);
    known.fromHeight = undefined;
    const { votes, asks } = node();
    votes(99n);
    known.look = () => {
      known.fromHeight = 100n;
    };
    expect(await asks()).toEqual(NEXT);
  });
});
