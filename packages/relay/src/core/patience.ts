/**
 * How long the first cosigner has before the others are asked too. It follows the times that nobody
 * could beat. So a far or overloaded cluster gets more time, and one slow cosigner does not.
 */

/** Above a garbage collection or a slow sync, and well below an election, which a dead leader costs anyway. */
export const LATE_MS_MIN = 50;
/** The others still have half of the time before the relay gives up. */
const LATE_MS_MAX = 2000;
const TIMES_KEPT = 16;
const LATE_FACTOR = 1.5;
/** To ask the others was in vain unless the first reply took this much longer than the node has waited. */
const BEATEN_FACTOR = 1.25;
/** A cosigner that gets slower little by little is never late. So one vote in so many has the shortest time. */
const COMPARE_EVERY = 100;

export class Patience {
  readonly #timesMs: number[] = [];
  #requests = 0;

  get lateMs(): number {
    // One slow vote must not delay the next fail-over, so the slowest is left out.
    const slowMs = this.#timesMs.toSorted((a, b) => b - a)[1] ?? 0;
    return Math.min(LATE_MS_MAX, Math.max(LATE_MS_MIN, LATE_FACTOR * slowMs));
  }

  /** Call it once for each request for a signature. */
  nextMs(): number {
    return ++this.#requests % COMPARE_EVERY === 0 ? LATE_MS_MIN : this.lateMs;
  }

  /** The first cosigner has replied after `firstMs`, and the node had its signature after `nodeMs`. */
  learn({ firstMs, nodeMs }: { readonly firstMs: number; readonly nodeMs: number }): void {
    if (firstMs > BEATEN_FACTOR * nodeMs) return;
    this.#timesMs.push(firstMs);
    if (this.#timesMs.length > TIMES_KEPT) this.#timesMs.shift();
  }
}
