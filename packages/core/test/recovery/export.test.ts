import { encodeVoteSignBytes, floorMark, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { type ChainOfHome, checkExport } from '../../src/recovery/export.js';

/** A vote of this second. The mark's own time says the opposite, and must not count. */
function voted(seconds: number): MarkRecord {
  const vote = { type: 'prevote', height: 9n, round: 0, blockId: undefined, chainId: 'any' } as const;
  const signBytes = parseSignBytes(encodeVoteSignBytes({ ...vote, timestamp: { seconds: BigInt(seconds), nanos: 0 } }));
  return { height: 9n, round: 0, step: 'prevote', chainId: 'any', timeMs: 1000 - seconds, signBytes };
}
const floor = floorMark(5n, 'any', 0);

type More = Partial<ChainOfHome>;
const chain = (chainId: string, more: More = {}): ChainOfHome => ({
  ...{ chainId, key: 'K', keyOf: undefined, hasNodes: false, mark: undefined },
  ...more,
});

describe('an export of one id of a key', () => {
  it.each<[string, More, More, string]>([
    ['has nodes', { keyOf: 'other', mark: voted(2) }, { hasNodes: true, mark: voted(1) }, 'has-nodes'],
    ['is the new id, and has not begun', { mark: voted(2) }, { keyOf: 'wanted' }, 'is-newer'],
    ['is the new id, and has no share yet', { mark: voted(2) }, { keyOf: 'wanted', key: undefined }, 'is-newer'],
    ['has signed later, and keyOf is gone', { mark: voted(1) }, { mark: voted(2) }, 'may-have-signed-last'],
    ['went on after a failed upgrade', { keyOf: 'other', mark: voted(1) }, { mark: voted(2) }, 'may-have-signed-last'],
    ['has signed at the same time', { mark: voted(1) }, { mark: voted(1) }, 'may-have-signed-last'],
    ['is the only one that has signed', { keyOf: 'other', mark: floor }, { mark: voted(1) }, 'may-have-signed-last'],
    ['has only a floor, as after a recovery', { mark: voted(1) }, { mark: floor }, 'may-have-signed-last'],
    [
      'gave the key, has nodes, and its share was moved',
      { keyOf: 'other' },
      { key: undefined, hasNodes: true },
      'has-nodes',
    ],
  ])('is refused if another id %s', (_, wanted, other, sign) => {
    expect(checkExport([chain('wanted', wanted), chain('other', other)], 'wanted')).toMatchObject({
      refusal: { code: 'MAY_BE_LIVE', chains: [{ chainId: 'other', sign }] },
    });
  });

  it.each<[string, More, More]>([
    ['has signed earlier', { mark: voted(2), hasNodes: true }, { mark: voted(1) }],
    ['gave the key, and has only a floor', { keyOf: 'other', mark: voted(2) }, { mark: floor }],
    ['has never signed', {}, {}],
    ['has signed with a key that is not known', { mark: voted(1) }, { key: undefined, mark: voted(2) }],
  ])('leaves out and names an id without nodes that %s', (_, wanted, other) => {
    expect(checkExport([chain('wanted', wanted), chain('other', other)], 'wanted')).toEqual({
      exported: ['wanted'],
      leftOut: [chain('other', other)],
    });
  });

  it('follows keyOf over several ids, also in a circle', () => {
    const chains = [chain('a', { keyOf: 'c' }), chain('b', { keyOf: 'a' }), chain('c', { keyOf: 'b', key: undefined })];
    expect(checkExport(chains, 'a')).toMatchObject({ refusal: { chains: [{ chainId: 'b' }, { chainId: 'c' }] } });
  });

  it('is refused for an id without a share, and beside another key', () => {
    const chains = [chain('a'), chain('b', { key: 'L' }), chain('c', { key: undefined })];
    expect(checkExport(chains, 'c')).toEqual({ refusal: { code: 'UNKNOWN_CHAIN', chainId: 'c', known: ['a', 'b'] } });
    expect(checkExport(chains, 'a')).toEqual({ refusal: { code: 'OTHER_KEY', chainId: 'b' } });
  });
});

describe('an export of everything', () => {
  it('writes every id that has a share, and passes over a chain that has no key yet', () => {
    const chains = [chain('a'), chain('b', { keyOf: 'a' }), chain('c', { key: undefined, hasNodes: true })];
    expect(checkExport(chains, undefined)).toEqual({ exported: ['a', 'b'], leftOut: [] });
  });

  it('is refused while a new id waits for its share', () => {
    expect(checkExport([chain('a'), chain('b', { keyOf: 'a', key: undefined })], undefined)).toMatchObject({
      refusal: { code: 'MAY_BE_LIVE', chains: [{ chainId: 'b' }] },
    });
  });
});
