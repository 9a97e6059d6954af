import { generateKeyPairSync, sign } from 'node:crypto';
import { silentLogger } from '@quorumsign/base';
import { neverSignedBudget } from '@quorumsign/core';
import { encodeExtensionSignBytes, encodeVoteSignBytes, nextKeyId, parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { signedByRedis } from '../src/history/redis.js';
import type { Signed } from '../src/redis/signed.js';

const CHAIN = 'chain-1';
const NOW = new Date('2026-01-01T12:00:00Z');
const validator = generateKeyPairSync('ed25519');
const groupKey = new Uint8Array(validator.publicKey.export({ format: 'der', type: 'spki' }).subarray(-32));
const shareSet = { chains: [{ chainId: CHAIN, group: { groupKey } }] } as never;

function vote(height: bigint, chainId = CHAIN): Uint8Array {
  const timestamp = { seconds: 1n, nanos: 0 };
  return encodeVoteSignBytes({ type: 'precommit', height, round: 0, blockId: undefined, timestamp, chainId });
}

/** As Redis would have it for this chain. */
function entry(bytes: Uint8Array, { height = '100', key = validator.privateKey } = {}): Signed {
  const signature = sign(null, bytes, key).toString('base64');
  const request = { chain: CHAIN, height, round: 0, step: 'precommit' as const, node: 'n', ms: 1 };
  const line = { n: 1, at: NOW.toISOString(), after: '', kind: 'signed' as const, ...request };
  return { ...line, bytes: Buffer.from(bytes).toString('base64'), signature };
}

async function heightsOf(answer: Promise<readonly Signed[]>, stored: readonly bigint[] = [1n]): Promise<bigint[]> {
  const marks = stored.map((height) => ({ ...parseSignBytes(vote(height)), signBytes: undefined, timeMs: 0 }));
  const thread = { readSigned: () => answer };
  const found = await signedByRedis(thread, { shareSet, marks, now: NOW, logger: silentLogger });
  return [...found.values()].map(({ height }) => height);
}

describe('the signed messages in Redis', () => {
  it('counts if it is above the store, and signed with the key of the validator', async () => {
    expect(await heightsOf(Promise.resolve([entry(vote(100n))]), [99n])).toEqual([100n]);
    expect(await heightsOf(Promise.resolve([entry(vote(100n))]), [100n])).toEqual([]);
  });

  it('is asked for under the reset number of the store, so that an old one lifts nothing', async () => {
    const marks = [{ ...parseSignBytes(vote(1n)), signBytes: undefined, timeMs: 0 }];
    const resets = new Map([[CHAIN, { resetNumber: 1, others: new Map(), resetMs: 1, floor: 0n, batches: 1 }]]);
    const readSigned = async ([wanted]: readonly { reset?: number | undefined }[]) => [
      entry(vote(wanted?.reset === 1 ? 7n : 100n)),
    ];
    const found = await signedByRedis({ readSigned }, { shareSet, marks, resets, now: NOW, logger: silentLogger });
    expect(found.get(CHAIN)?.height).toBe(7n);
  });

  it('does not count for a store that has signed nothing, because the chain may have begun again', async () => {
    expect(await heightsOf(Promise.resolve([entry(vote(100n))]), [])).toEqual([]);
  });

  it.each([
    ['made', (ms) => ({ heights: new Map([[CHAIN, neverSignedBudget(ms)]]) })],
    ['reset', (ms) => ({ resets: new Map([[CHAIN, { resetNumber: 1, resetMs: ms }]]) })],
  ])('counts for such a store if its signed time is after the store was %s', async (_, begun) => {
    const thread = { readSigned: async () => [entry(vote(100n))] };
    const count = async (ms) =>
      (await signedByRedis(thread, { shareSet, marks: [], ...begun(ms), now: NOW, logger: silentLogger })).size;
    expect([await count(500), await count(2500)]).toEqual([1, 0]);
  });

  it.each([
    ['signed with another key', entry(vote(100n), { key: generateKeyPairSync('ed25519').privateKey })],
    ['of another chain', entry(vote(100n, 'chain-2'))],
    [
      'a vote extension',
      entry(encodeExtensionSignBytes({ height: 100n, round: 0, chainId: CHAIN, extension: groupKey })),
    ],
  ])('does not count if it is %s', async (_, answer) => {
    expect(await heightsOf(Promise.resolve([answer]))).toEqual([]);
  });

  it('counts with the height of the signed bytes, whatever else the entry says', async () => {
    expect(await heightsOf(Promise.resolve([entry(vote(100n), { height: '900000' })]))).toEqual([100n]);
  });

  it('counts for either key of a chain, and the higher one stays', async () => {
    const next = generateKeyPairSync('ed25519');
    const nextKey = new Uint8Array(next.publicKey.export({ format: 'der', type: 'spki' }).subarray(-32));
    const chains = [
      { chainId: nextKeyId(CHAIN), group: { groupKey: nextKey } },
      { chainId: CHAIN, group: { groupKey } },
    ];
    const marks = [{ ...parseSignBytes(vote(1n)), signBytes: undefined, timeMs: 0 }];
    const readSigned = async (wanted: readonly { key: string }[]) =>
      wanted.map(({ key }) =>
        Buffer.from(key, 'base64').equals(nextKey) ? entry(vote(101n), { key: next.privateKey }) : entry(vote(100n)),
      );
    const found = await signedByRedis(
      { readSigned },
      { shareSet: { chains } as never, marks, now: NOW, logger: silentLogger },
    );
    expect([...found.values()]).toMatchObject([{ chainId: CHAIN, height: 101n }]);
  });

  it('is not taken for absent if Redis fails', async () => {
    await expect(heightsOf(Promise.reject(new Error('connection refused')))).rejects.toThrow('refused');
  });
});
