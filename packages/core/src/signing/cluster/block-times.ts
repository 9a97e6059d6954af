/**
 * Which delay costs votes, by how often the nodes ask for a new height. A faulty node can move that
 * limit only within its bounds.
 */

/** Shorter delays are usual on a busy machine, and between regions. */
export const SLOW_MS_MIN = 150;
/** Nodes wait about 1 s for late votes on any chain, and a block needs two votes. No distance is this long. */
export const SLOW_MS_MAX = 500;
/** A block has up to three signatures, and each can meet the delay twice. */
const DELAYS_PER_BLOCK = 6;
const GAPS_KEPT = 5;
/** A chain that has halted for this long no longer counts. */
const HALTED_MS = 60_000;

interface Pace {
  readonly height: bigint;
  readonly atMs: number;
  readonly gapsMs: readonly number[];
  readonly blockMs: number;
}

export class BlockTimes {
  readonly #chains = new Map<string, Pace>();

  asked(chainId: string, height: bigint, nowMs: number): void {
    const before = this.#chains.get(chainId);
    if (before !== undefined && height <= before.height) return;
    const gapsMs = before
      ? [...before.gapsMs, (nowMs - before.atMs) / Number(height - before.height)].slice(-GAPS_KEPT)
      : [];
    const blockMs = gapsMs.toSorted((a, b) => a - b)[GAPS_KEPT >> 1] ?? Number.POSITIVE_INFINITY;
    this.#chains.set(chainId, { height, atMs: nowMs, gapsMs, blockMs });
  }

  /** The delay that is too long for the fastest chain. */
  slowMs(nowMs: number): number {
    let slowMs = SLOW_MS_MAX;
    this.#chains.forEach(({ atMs, blockMs }, chainId) => {
      if (nowMs - atMs >= HALTED_MS) this.#chains.delete(chainId);
      else slowMs = Math.min(slowMs, blockMs / DELAYS_PER_BLOCK);
    });
    return Math.max(SLOW_MS_MIN, slowMs);
  }
}
