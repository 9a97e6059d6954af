/** A `resume` that has waited at a hung cosigner must not end a pause that the operator has given meanwhile. */

/** A quicker command is not judged by clocks, so that a fast one elsewhere cannot have it refused. */
const PROMPT_MS = 1000;
/** A hold that is dated later than this comes from a wrong clock, which says nothing about the order. */
const AHEAD_MS_MAX = 3000;

/** @param hold - the number of the chain's hold. That of a pause is its time */
export function isOvertaken(hold: number, givenMs: number, nowMs: number): boolean {
  return nowMs - givenMs > PROMPT_MS && givenMs < hold && hold <= nowMs + AHEAD_MS_MAX;
}
