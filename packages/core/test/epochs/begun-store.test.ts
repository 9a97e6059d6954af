import { floorMark } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import { atEpoch } from '../../src/epochs/begun-store.js';
import { neverSignedBudget } from '../../src/signing/signer/chain-heights.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { CHAIN, markAt } from './a-change.js';

const NEVER_SIGNED = neverSignedBudget(5);
const ESTIMATED = beginBudget(6n, 5);
const FROM_THE_VOTE = expect.objectContaining({ height: 7n });

it.each([
  ['a new member learns it from a vote', undefined, [markAt(7n)], FROM_THE_VOTE],
  ['so does a member that took the key for unused', NEVER_SIGNED, [markAt(7n)], FROM_THE_VOTE],
  ['an estimate stays', ESTIMATED, [markAt(7n)], ESTIMATED],
  ['a floor does not show it', undefined, [floorMark(7n, CHAIN, 0)], undefined],
  ['an unused key gets no more time', NEVER_SIGNED, [], NEVER_SIGNED],
])('the height of a chain in the next epoch: %s', (_title, before, marks, after) => {
  const next = { shareSet: { members: [], chains: [{ chainId: CHAIN }] }, marks, resets: new Map() };
  const old = { ...foldRecords([]), heights: new Map(before && [[CHAIN, before]]) };
  expect(atEpoch(next, { name: 'a', wallMs: 9000 }, old).heights.get(CHAIN)).toEqual(after);
});
