/** The released names of the throttled log. Our packages use `@quorumsign/runtime/internal`. */

import { KINDS_MAX, Throttle, ThrottledLog } from '@quorumsign/runtime/internal';

export const REASONS_MAX = KINDS_MAX;

export class RepeatLog extends ThrottledLog {}

export class Repeats {
  readonly #throttle: Throttle;

  constructor(nowMs: () => number, sourcesMax = Number.POSITIVE_INFINITY) {
    this.#throttle = new Throttle(nowMs, { sourcesMax });
  }

  /** See {@link Throttle.due}. */
  due(source: string, reason: string): number | undefined {
    return this.#throttle.due(source, reason);
  }
}
