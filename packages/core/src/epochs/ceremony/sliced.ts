/**
 * Curve work for all keys of a change. With hundreds of keys it takes seconds, on the thread that
 * signs. So it is done for one key at a time, and votes go first.
 */

/** Yields between two keys. */
export type Slices<T> = Generator<void, T, void>;

/** The work for the first key is done in the first slice, and the result comes with the last. */
export function* forEachKey<K, T>(keys: readonly K[], work: (key: K) => T): Slices<T[]> {
  const results: T[] = [];
  for (const key of keys) {
    if (results.length > 0) yield;
    results.push(work(key));
  }
  return results;
}

/** Votes flow for this long after one was under way. */
const FLOWING_MS = 2000;
/** The work then takes a fifth of the time at most. Cosigners that share CPUs leave the rest to each other's votes. */
const REST_FACTOR = 4;
/** A longer slice was held up, and is no measure of the work. */
const SLICE_MS_MAX = 25;
/** A slice waits no longer for a moment without votes, because a loaded leader has none. */
const YIELD_MS = 10;
/** After this time a change yields no more, because a scheduled refresh is given up after a minute. */
const YIELDING_MS_MAX = 20_000;

/** Decides when the next slice may run. */
export class SlicePace {
  readonly #nowMs: () => number;
  #votedMs: number = Number.NEGATIVE_INFINITY;
  #change = '';
  #beganMs = 0;
  #endMs = 0;
  #tookMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** @param isSigning - a vote is under way here */
  leftMs(isSigning: boolean): number {
    const nowMs = this.#nowMs();
    if (isSigning) this.#votedMs = nowMs;
    if (this.#endMs - this.#beganMs >= YIELDING_MS_MAX) return 0;
    const restMs = nowMs - this.#votedMs < FLOWING_MS ? REST_FACTOR * this.#tookMs : 0;
    return Math.max(0, this.#endMs + Math.max(restMs, isSigning ? YIELD_MS : 0) - nowMs);
  }

  run(change: string, slice: () => void): void {
    const startMs = this.#nowMs();
    if (change !== this.#change) [this.#change, this.#beganMs] = [change, startMs];
    slice();
    this.#endMs = this.#nowMs();
    this.#tookMs = Math.min(SLICE_MS_MAX, this.#endMs - startMs);
  }
}
