/**
 * Work that can wait until no signature is under way, one piece at a time.
 *
 * A node may ask without a pause. So work that has piled up, or that has waited for too long, is
 * done while signatures are under way.
 */

/** Maximum number of waiting pieces of work. Above it a peer gets no answer, and asks again. */
const WORK_MAX = 1024;
/**
 * If more pieces than this wait, or one waits longer than `WORK_PRESSING_MS`, work is done even
 * while signatures are under way.
 */
const WORK_PRESSING = 16;
const WORK_PRESSING_MS = 10;
/** So many pieces of such work are done at once. A busy process has too few turns for one in each. */
const PIECES_PRESSING = 8;

export class IdleWork {
  readonly #monotonicMs: () => number;
  readonly #work: { readonly sinceMs: number; readonly run: () => void }[] = [];

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  get isFull(): boolean {
    return this.#work.length >= WORK_MAX;
  }

  add(run: () => void): void {
    this.#work.push({ sinceMs: this.#monotonicMs(), run });
  }

  hasWork(): boolean {
    return this.#work.length > 0;
  }

  /** Whether commitments may run out, because too much work waits or has waited for too long. */
  isPressing(): boolean {
    const [oldest] = this.#work;
    if (oldest === undefined) return false;
    return this.#work.length > WORK_PRESSING || this.#monotonicMs() - oldest.sinceMs > WORK_PRESSING_MS;
  }

  /** Does one piece, or several while they press. */
  runSome(): void {
    for (let done = 0; done === 0 || (done < PIECES_PRESSING && this.isPressing()); done++) this.#work.shift()?.run();
  }
}
