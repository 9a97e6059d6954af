/** Work for all chains runs on the thread that signs. With 256 chains it must not come in one piece. */

import { setImmediate as nextTurn } from 'node:timers/promises';

/** The work for so many chains takes a few milliseconds. */
const CHAINS_A_TURN = 16;

/** Gives the chains in slices, and lets votes be signed in between. */
export async function inTurns<T>(chains: readonly T[], work: (slice: readonly T[]) => void): Promise<void> {
  for (let from = 0; from < chains.length; from += CHAINS_A_TURN) {
    if (from > 0) await nextTurn();
    work(chains.slice(from, from + CHAINS_A_TURN));
  }
}
