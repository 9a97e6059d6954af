/** A `resume` that was held up on its way must not end a pause that the operator has given meanwhile. */

/** For a quicker command, a hold in the future says nothing. So a fast clock elsewhere seldom has it refused. */
const PROMPT_MS = 1000;
/** A hold that is dated later than this comes from a wrong clock, which says nothing about the order. */
const AHEAD_MS_MAX = 3000;

/** @param hold - the number of the chain's hold. That of a pause is its time */
export function isOvertaken(hold: number, givenMs: number, nowMs: number): boolean {
  return givenMs < hold && hold <= nowMs + (nowMs - givenMs > PROMPT_MS ? AHEAD_MS_MAX : 0);
}
