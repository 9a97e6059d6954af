/**
 * Keeps a chain that floods with large requests from taking the time of the others.
 *
 * A node asks for one thing at a time, so small requests take turns by themselves. But a megabyte is
 * hashed and sent several times, and costs as much as dozens of votes. So the large requests of a
 * chain may be under way for a third of the time. Beyond that the next one waits. Nothing is
 * refused, and a chain that asks alone never waits.
 */

export const SMALL_BYTES_MAX = 64 * 1024;
/** Well below the 3 s after which the least patient node hangs up. */
export const WAIT_MS_MAX = 1500;
const PARTS = 3;
/** A chain may be so far ahead of its part, as after a slow moment of the machine. */
const CREDIT_MS = 1500;
/** A request that is slower than this has waited for a leader, a disk or the network, which is no work. */
const BYTES_PER_MS_MIN = 4096;
/** For this time after its last request, a chain counts as running. */
const RUNS_MS = 10_000;

export interface SizedRequest {
  readonly chainId: string;
  readonly bytes: number;
}

export class FairShare {
  /** By chain: when its part of the time has paid for all its large requests, and when the last one ended. */
  readonly #accounts = new Map<string, { readonly paidAtMs: number; readonly endedMs: number }>();
  #last = { chainId: '', atMs: Number.NEGATIVE_INFINITY };
  /** The last request of any other chain than that of `#last`. */
  #otherAtMs = Number.NEGATIVE_INFINITY;

  /** @returns how long the request has to wait, ms */
  asked({ chainId, bytes }: SizedRequest, nowMs: number): number {
    if (chainId !== this.#last.chainId) this.#otherAtMs = this.#last.atMs;
    this.#last = { chainId, atMs: nowMs };
    if (bytes <= SMALL_BYTES_MAX || nowMs - this.#otherAtMs > RUNS_MS) return 0;
    return Math.max(0, (this.#accounts.get(chainId)?.paidAtMs ?? nowMs) - CREDIT_MS - nowMs);
  }

  /** A request is answered, or its node has gone. @param beganMs - when its wait was over */
  ended({ chainId, bytes }: SizedRequest, beganMs: number, nowMs: number): void {
    if (bytes <= SMALL_BYTES_MAX) return;
    const before = this.#accounts.get(chainId) ?? { paidAtMs: beganMs, endedMs: beganMs };
    // Sentries ask at once, and the time that they share counts once.
    const workMs = Math.min(bytes / BYTES_PER_MS_MIN, nowMs - Math.max(beganMs, before.endedMs));
    const paidAtMs = Math.min(Math.max(beganMs, before.paidAtMs) + PARTS * workMs, nowMs + CREDIT_MS + WAIT_MS_MAX);
    this.#accounts.set(chainId, { paidAtMs, endedMs: nowMs });
  }
}
