/**
 * Calls the tick of a core when it is due, and not before. That is most of what an idle cosigner
 * saves. The shell, the simulator and the tests use it alike.
 */

import type { Clock } from '@quorumsign/base';

/**
 * Longest time between two ticks, ms. If more has passed, this process was stopped or had no
 * processor. The rest does not count, because frames of the others may lie unread.
 */
export const QUIET_MS_MAX = 150;

export interface TickerDeps {
  readonly clock: Clock;
  /** See {@link EpochedCore.quietMs}. */
  quietMs(): number;
  /** Runs the tick as an input. */
  tick(): void;
}

export class Ticker {
  readonly #deps: TickerDeps;
  #dueMs: number | undefined;
  #cancel = () => {};

  constructor(deps: TickerDeps) {
    this.#deps = deps;
  }

  /** Call it after every input, because the next tick may then be due at another time. */
  plan(): void {
    const { clock } = this.#deps;
    const quietMs = Math.max(0, this.#deps.quietMs());
    const dueMs = clock.nowMs() + quietMs;
    if (this.#dueMs !== undefined && Math.abs(dueMs - this.#dueMs) < 1) return;
    // An overdue timer fires next. A new one would wait again, and the next input would cancel it.
    if (this.#dueMs !== undefined && quietMs === 0 && this.#dueMs <= dueMs) return;
    this.#cancel();
    this.#dueMs = dueMs;
    this.#cancel = clock.setTimer(Math.ceil(quietMs), () => {
      this.#dueMs = undefined;
      this.#deps.tick();
    });
  }

  stop(): void {
    this.#cancel();
  }
}
