import { expect, it } from 'vitest';
import { AskedHeights } from '../src/core/requests/asked-heights.js';

const LATER = { nowMs: 5000, pace: 3600 };
const at = (height: bigint) => ({ chainId: 'chain', height, round: 0 });
const atGamma = (node: string) => ({ cosigner: 'gamma', node });

/** One sentry has asked alpha for height 100, and another has asked beta. */
function twoSentries(lost: string[], liars = 0): AskedHeights {
  const heights = new AskedHeights(liars);
  heights.asked(at(100n), { cosigner: 'alpha', node: 'one' }, 0);
  heights.asked(at(100n), { cosigner: 'beta', node: 'two' }, 0);
  for (const cosigner of lost) heights.peerLost(cosigner);
  return heights;
}

/** These nodes ask gamma for a much higher height. */
function areHeld(heights: AskedHeights, nodes: string[]): boolean[] {
  for (const node of nodes) heights.asked(at(170n), atGamma(node), LATER.nowMs);
  return nodes.map((node) => heights.isAhead(at(170n), atGamma(node), LATER));
}

it('sentries that have moved are not held by the heights that they left at dead cosigners', () => {
  expect(areHeld(twoSentries(['alpha', 'beta']), ['one', 'two'])).toEqual([false, false]);
});

it('the sentries of lost cosigners still hold a faulty node back', () => {
  expect(areHeld(twoSentries(['alpha', 'beta']), ['faulty'])).toEqual([true]);
});

it('a liar does not silence the sentries of connected cosigners by using their names', () => {
  expect(areHeld(twoSentries([]), ['one', 'two'])).toEqual([true, true]);
});

it('a sentry counts in full again when its cosigner is back and reports it', () => {
  const heights = twoSentries(['alpha']);
  heights.asked(at(101n), { cosigner: 'alpha', node: 'one' }, 1000);
  expect(areHeld(heights, ['one', 'two'])).toEqual([true, true]);
});

it('where a cosigner may lie, it does not silence the sentries of lost cosigners either', () => {
  expect(areHeld(twoSentries(['alpha', 'beta'], 1), ['one', 'two'])).toEqual([true, true]);
});

it('a suspect node stays suspect when its cosigner dies', () => {
  const heights = twoSentries([]);
  areHeld(heights, ['faulty']);
  heights.peerLost('gamma');
  const moved = { cosigner: 'alpha', node: 'faulty' };
  heights.asked(at(106n), moved, LATER.nowMs);
  expect(heights.isAhead(at(106n), moved, LATER)).toBe(true);
});
