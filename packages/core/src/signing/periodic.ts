/** Something that is done again and again, with a pause between. */
export class Periodic {
  readonly #pauseMs: number;
  #nextMs: number;

  constructor(pauseMs: number, nowMs: number) {
    this.#pauseMs = pauseMs;
    this.#nextMs = nowMs + pauseMs;
  }

  /**
   * @param isEarly - it is to be done now in any case
   * @returns true if it is to be done now. The next pause begins then
   */
  isDue(nowMs: number, isEarly = false): boolean {
    if (nowMs < this.#nextMs && !isEarly) return false;
    this.restart(nowMs);
    return true;
  }

  /** Begins the pause again. */
  restart(nowMs: number): void {
    this.#nextMs = nowMs + this.#pauseMs;
  }

  /** Rest of the pause, ms. */
  leftMs(nowMs: number): number {
    return Math.max(0, this.#nextMs - nowMs);
  }
}
