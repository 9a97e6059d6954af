import { describe, expect, it } from 'vitest';
import { holdersNeeded, isComplete, mayDeal, mayEnd } from '../../src/epochs/ceremony/ceremony-rules.js';
import type { EpochChange } from '../../src/gen/cosigner/cosigner.js';

type Size = readonly [members: number, threshold: number];
const SIZES: readonly Size[] = [
  [3, 2],
  [4, 3],
  [5, 3],
  [5, 4],
  [7, 5],
];

function namesOf(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${prefix}${at}`);
}

function changeOf([n, t]: Size, [n2, t2]: Size): EpochChange {
  const members = (prefix: string, count: number) =>
    namesOf(prefix, count).map((name, at) => ({ name, identifier: at + 1, address: '' }));
  const none = {
    cluster: 'c',
    epoch: 2,
    from: new Uint8Array(),
    chains: [],
    nonce: new Uint8Array(16),
    scheduled: false,
  };
  const from = { fromThreshold: t, fromMembers: members('old', n), dealers: namesOf('old', t) };
  return { ...none, ...from, threshold: t2, members: members('new', n2) };
}

const CHANGE = changeOf([3, 2], [5, 3]);

describe('the dealers deal', () => {
  it('when all of them are ready, and one new member more than sign', () => {
    expect(holdersNeeded(CHANGE)).toBe(4);
    const ready = (dealers: number, members: number) =>
      new Set([...namesOf('old', dealers), ...namesOf('new', members)]);
    expect(mayDeal(CHANGE, ready(2, 4))).toBe(true);
    expect(mayDeal(CHANGE, ready(1, 5))).toBe(false);
    expect(mayDeal(CHANGE, ready(3, 3))).toBe(false);
  });
});

describe('the leader proposes to end the old epoch', () => {
  const present = { holding: 4, hasWaiters: false };

  it('when one new member more than sign holds its share, and the others have had time', () => {
    expect(mayEnd(CHANGE, present, false)).toBe(true);
    expect(mayEnd(CHANGE, { ...present, holding: 3 }, true)).toBe(false);
    expect(mayEnd(CHANGE, { ...present, hasWaiters: true }, false)).toBe(false);
    expect(mayEnd(CHANGE, { ...present, hasWaiters: true }, true)).toBe(true);
  });

  it('only if the new members can sign without the help of those that may lie', () => {
    const needed = SIZES.map(([members, threshold]) => holdersNeeded(changeOf([3, 2], [members, threshold])));
    expect(needed).toEqual([3, 4, 4, 5, 7]);
  });
});

describe('the old shares are destroyed', () => {
  it('when every new member has begun', () => {
    const all = namesOf('new', 5);
    expect(isComplete(CHANGE, new Set([...all, 'other']))).toBe(true);
    expect(isComplete(CHANGE, new Set([...all.slice(1), 'other']))).toBe(false);
  });
});
