import { expect, it } from 'vitest';
import { AskedHeights } from '../src/core/requests/asked-heights.js';

/**
 * Sentry x has asked alpha for height 100, and y has asked beta.
 *
 * @returns a function that lets a node ask, and says whether it is held
 */
function twoSentries(liars = 0) {
  const heights = new AskedHeights(liars);
  const isHeld = (node: string, cosigner: string, height: bigint) => {
    const asked = { chainId: 'chain', height, round: 0 };
    heights.asked(asked, { cosigner, node }, 0);
    return heights.isAhead(asked, { cosigner, node }, { nowMs: 0, pace: 3600 });
  };
  isHeld('x', 'alpha', 100n);
  isHeld('y', 'beta', 100n);
  return isHeld;
}

it('sentries that have moved are not held by the heights that they left behind', () => {
  const isHeld = twoSentries();
  expect([isHeld('x', 'gamma', 170n), isHeld('y', 'gamma', 170n)]).toEqual([false, false]);
});

it('a sentry that lags and has moved does not outvote the other one', () => {
  const isHeld = twoSentries();
  isHeld('x', 'gamma', 101n);
  expect(isHeld('y', 'beta', 120n)).toBe(false);
});

it('two sentries hold a third one back, and it stays suspect when it moves', () => {
  const isHeld = twoSentries();
  expect([isHeld('faulty', 'gamma', 170n), isHeld('faulty', 'alpha', 101n)]).toEqual([true, true]);
});

it('where a cosigner may lie, it does not silence the sentries of others by using their names', () => {
  const isHeld = twoSentries(1);
  expect([isHeld('x', 'gamma', 170n), isHeld('y', 'gamma', 170n)]).toEqual([true, true]);
});
