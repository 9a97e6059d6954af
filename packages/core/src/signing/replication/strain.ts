/**
 * How much longer an overloaded cosigner waits before it doubts the leader, or itself as leader.
 * Silence then says little about the peers, and an election would void the work under way.
 *
 * It is a leaky bucket of the time by which ticks came late.
 */

/** A tick may wait this long behind ordinary work. */
const ORDINARY_MS = 20;
/** One long pause is no overload. */
const ONE_TICK_MS_MAX = 200;
/** Grace builds up only if ticks are late for more than this part of the time. */
const LEAK = 0.05;
/** So a hanging leader is still replaced before a request's default deadline. */
export const GRACE_MS_MAX = 1000;

export class Strain {
  #graceMs = 0;
  #atMs: number;

  constructor(nowMs: number) {
    this.#atMs = nowMs;
  }

  /** @returns the time to add to the election timeout, ms */
  tick(nowMs: number, lateMs: number): number {
    const leftMs = Math.max(0, this.#graceMs - LEAK * (nowMs - this.#atMs));
    const addedMs = lateMs > ORDINARY_MS ? Math.min(lateMs, ONE_TICK_MS_MAX) : 0;
    this.#atMs = nowMs;
    this.#graceMs = Math.min(GRACE_MS_MAX, leftMs + addedMs);
    return this.#graceMs;
  }
}
