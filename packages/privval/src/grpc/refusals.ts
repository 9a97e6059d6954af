/**
 * Counts and logs the refused connections. Each refusal is counted. The first one is logged at
 * once. While refusals go on, one line a minute gives their number.
 *
 * A node that fails comes back every second, and a stranger as often as he likes. A line for each
 * try would hide the important one.
 */

import { type Clock, type Logger, Throttle, ThrottledLog } from '@quorumsign/base';

/** Number of addresses that the log keeps apart. */
const ADDRESSES_MAX = 8;

export interface Refusal {
  readonly reason: string;
  readonly ageMs: number;
}

export class Refusals {
  readonly #clock: Clock;
  readonly #log: ThrottledLog;
  #count = 0;
  #last: { readonly reason: string; readonly atMs: number } | undefined;

  constructor({ logger, clock }: { readonly logger: Logger; readonly clock: Clock }) {
    this.#clock = clock;
    this.#log = new ThrottledLog(logger, new Throttle(() => clock.nowMs(), { sourcesMax: ADDRESSES_MAX }));
  }

  get count(): number {
    return this.#count;
  }

  /** The last refusal, even if all is well again. Undefined before the first. */
  get last(): Refusal | undefined {
    if (this.#last === undefined) return undefined;
    return { reason: this.#last.reason, ageMs: this.#clock.nowMs() - this.#last.atMs };
  }

  /** @param from - the remote address without its port, because the port changes with every try */
  refuse(from: string, reason: string): void {
    this.#count++;
    this.#last = { reason, atMs: this.#clock.nowMs() };
    this.#log.say('warn', from, { from, reason }, 'a node was refused');
  }

  /**
   * Logs a connection or a call that ended with an error. It was admitted, so it does not count as
   * a refusal.
   */
  failed(level: 'info' | 'error', fields: { readonly from: string; readonly reason: string }, message: string): void {
    this.#log.say(level, fields.from, fields, message);
  }
}
