// How much a running cluster can sign.

import { figures } from '../rig.mjs';

/** Votes a second. */
const RATES = [50, 75, 100, 150, 200, 250, 300, 350, 400, 500, 650, 800, 1000];
/** For a machine that carries none of those. */
const LOWER_RATES = [40, 30, 20, 10];

/**
 * Raises the load until more than one vote in ten is missed.
 *
 * @param loadOf makes the loads of so many votes a second
 * @returns `capacity`: the last rate at which at most one in a hundred was missed, or 0;
 *   `best`: the most votes in time in a second of any step
 */
export async function findCapacity(rig, loadOf, stepSeconds) {
  let [capacity, best] = [0, 0];
  const missedPartAt = async (rate) => {
    const { due, missed } = figures(await rig.run(loadOf(rate), stepSeconds));
    best = Math.max(best, (due - missed) / stepSeconds);
    if (missed <= due / 100) capacity = rate;
    return missed / due;
  };
  for (const rate of RATES) if ((await missedPartAt(rate)) > 0.1) break;
  for (const rate of LOWER_RATES) if (capacity === 0) await missedPartAt(rate);
  return { capacity, best };
}
