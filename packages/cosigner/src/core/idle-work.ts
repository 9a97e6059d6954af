/**
 * Work that can wait until no signature is under way, one piece at a time.
 *
 * A node may ask without a pause. So work that has piled up, or that has waited for too long, is
 * done while signatures are under way.
 */

/** Maximum number of waiting pieces of work. Above it a peer gets no answer, and asks again. */
const WORK_MAX = 256;
/** Maximum number of waiting preparations. More are not kept. */
const PREPARATIONS_MAX = 1024;
/**
 * If more pieces than this wait, or one waits longer than `WORK_PRESSING_MS`, work is done even
 * while signatures are under way.
 */
const WORK_PRESSING = 16;
const WORK_PRESSING_MS = 10;

export class IdleWork {
  readonly #monotonicMs: () => number;
  readonly #work: { readonly sinceMs: number; readonly run: () => void }[] = [];
  readonly #preparations: (() => void)[] = [];

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  get isFull(): boolean {
    return this.#work.length >= WORK_MAX;
  }

  add(run: () => void): void {
    this.#work.push({ sinceMs: this.#monotonicMs(), run });
  }

  /** Adds work that only makes a signature faster. It is done when there is no other work. */
  addPreparation(run: () => void): void {
    if (this.#preparations.length < PREPARATIONS_MAX) this.#preparations.push(run);
  }

  hasWork(): boolean {
    return this.#work.length + this.#preparations.length > 0;
  }

  /** Whether commitments may run out, because too much work waits or has waited for too long. */
  isPressing(): boolean {
    const [oldest] = this.#work;
    if (oldest === undefined) return false;
    return this.#work.length > WORK_PRESSING || this.#monotonicMs() - oldest.sinceMs > WORK_PRESSING_MS;
  }

  /** Does one piece. */
  runOne(): void {
    const next = this.#work.shift()?.run ?? this.#preparations.shift();
    next?.();
  }
}
