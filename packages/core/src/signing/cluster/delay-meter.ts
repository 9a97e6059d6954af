/**
 * How long something keeps taking: a write, a round trip, or a wait for the CPU.
 *
 * An average would turn one hiccup into an illness, and a median would miss a disk that stutters. So
 * the delay is the longest one that has filled enough of the last seconds, or that came three times in
 * a row. Waits that overlap count once.
 */

export const WINDOW_MS = 5000;
/** Waits count when they have filled this much time together. A chain of 1 s blocks is about to lose one then. */
const FILLED_MS = 600;
/** So one wait that is over is never enough. */
const ONE_WAIT_MS_MAX = 400;
/** Less is not kept, which bounds the memory. */
const ONE_WAIT_MS_MIN = 20;
const IN_A_ROW = 3;

interface Wait {
  readonly tookMs: number;
  readonly endMs: number;
  readonly filledMs: number;
}

export class DelayMeter {
  #waits: readonly Wait[] = [];
  readonly #lastMs: number[] = Array.from({ length: IN_A_ROW }, () => 0);
  #lastEndMs = Number.NEGATIVE_INFINITY;

  get latestMs(): number {
    return this.#lastMs.at(-1) ?? 0;
  }

  /** The longest recent wait, even if it was the only one. */
  peakMs(nowMs: number): number {
    return this.#isCalm(nowMs) ? 0 : Math.max(0, ...this.#recent(nowMs).map(({ tookMs }) => tookMs));
  }

  add(tookMs: number, endMs: number): void {
    if (endMs - tookMs >= this.#lastEndMs) {
      this.#lastMs.shift();
      this.#lastMs.push(tookMs);
      this.#lastEndMs = endMs;
    }
    const filledMs = Math.min(ONE_WAIT_MS_MAX, this.#uncountedMs(tookMs, endMs));
    if (filledMs >= ONE_WAIT_MS_MIN) this.#waits = [...this.#recent(endMs), { tookMs, endMs, filledMs }];
  }

  /** @param openMs - the age of a wait that is not over */
  delayMs(nowMs: number, openMs: number = 0): number {
    const steadyMs = Math.min(...this.#lastMs);
    if (openMs < FILLED_MS && this.#isCalm(nowMs)) return steadyMs;
    const open = { tookMs: openMs, filledMs: this.#uncountedMs(openMs, nowMs) };
    let leftMs = FILLED_MS;
    for (const { tookMs, filledMs } of [...this.#recent(nowMs), open].sort((a, b) => b.tookMs - a.tookMs)) {
      leftMs -= filledMs;
      if (leftMs <= 0) return Math.max(steadyMs, tookMs);
    }
    return steadyMs;
  }

  #uncountedMs(tookMs: number, endMs: number): number {
    return Math.min(tookMs, endMs - (this.#waits.at(-1)?.endMs ?? Number.NEGATIVE_INFINITY));
  }

  /** No wait is recent. */
  #isCalm(nowMs: number): boolean {
    const last = this.#waits.at(-1);
    return last === undefined || nowMs - last.endMs >= WINDOW_MS;
  }

  #recent(nowMs: number): Wait[] {
    return this.#waits.filter(({ endMs }) => nowMs - endMs < WINDOW_MS);
  }
}
