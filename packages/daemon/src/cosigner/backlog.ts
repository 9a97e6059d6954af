/**
 * Does the work of nodes, peers and the disk in slices, in the order in which it came.
 *
 * Frames leave, and timers run, only between two turns of the event loop. An overloaded cosigner that
 * did all waiting work in one turn would look dead to the others. Their election would then void
 * that work, and make more.
 */

/** Longest time for work in one turn. The piece that is under way then is finished. */
export const SLICE_MS = 10;
/** With more waiting than this, all is done at once. Nothing is read meanwhile, which slows the sender. */
export const BACKLOG_BYTES_MAX = 8 * 1024 * 1024;
/** Counted for each piece, because even an empty frame takes memory. */
const PIECE_BYTES = 256;

export interface BacklogDeps {
  nowMs(): number;
  /** Calls back once, when the event loop has read all that has arrived. */
  afterTurn(run: () => void): void;
}

export class Backlog {
  readonly #deps: BacklogDeps;
  readonly #waiting: { readonly run: () => void; readonly bytes: number; readonly sinceMs: number }[] = [];
  #bytes = 0;
  /** Undefined while this turn has had no work. */
  #endMs: number | undefined;
  #isRunning = false;

  constructor(deps: BacklogDeps) {
    this.#deps = deps;
  }

  /** Runs before this returns, unless the slice of this turn is used up. */
  add(run: () => void, bytes = 0): void {
    this.#waiting.push({ run, bytes: bytes + PIECE_BYTES, sinceMs: this.#deps.nowMs() });
    this.#bytes += bytes + PIECE_BYTES;
    if (this.#bytes > BACKLOG_BYTES_MAX) this.finish();
    else this.#slice();
  }

  /** How long the oldest piece has waited. */
  get ageMs(): number {
    const [oldest] = this.#waiting;
    return oldest === undefined ? 0 : this.#deps.nowMs() - oldest.sinceMs;
  }

  /** Does all that waits. Call it before work that must not overtake it. */
  finish(): void {
    this.#runUntil(Number.POSITIVE_INFINITY);
  }

  #slice(): void {
    if (this.#waiting.length === 0) return;
    if (this.#endMs === undefined) {
      this.#endMs = this.#deps.nowMs() + SLICE_MS;
      this.#deps.afterTurn(() => {
        this.#endMs = undefined;
        this.#slice();
      });
    }
    this.#runUntil(this.#endMs);
  }

  #runUntil(endMs: number): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      while (this.#waiting.length > 0 && this.#deps.nowMs() < endMs) {
        const next = this.#waiting.shift();
        this.#bytes -= next?.bytes ?? 0;
        next?.run();
      }
    } finally {
      this.#isRunning = false;
    }
  }
}
