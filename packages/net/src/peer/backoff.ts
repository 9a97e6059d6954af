/**
 * Decides when to dial a peer again.
 *
 * After a connection that lasted, the first dial is immediate. The next one waits 50 ms, and the
 * wait doubles up to one second. If nothing listens at the address, the peer is probably
 * restarting, so the wait is always 100 ms.
 *
 * Each wait is shortened by a random part of up to one half. So cosigners that lost the same peer
 * do not all dial at the same moment.
 */

import type { RandomBytes } from './transport.js';

const BACKOFF_MS_MIN = 50;
export const BACKOFF_MS_MAX = 1000;
/**
 * Wait between probes of a machine that is up but has nothing listening. Such a probe costs both
 * ends almost nothing.
 */
export const REFUSED_MS = 100;
/** A connection that lasted at least this long ends a series of failures. */
const HELD_MS = 1000;

export class Backoff {
  readonly #random: RandomBytes;
  #failures = 0;

  constructor(random: RandomBytes) {
    this.#random = random;
  }

  /**
   * The wait before the next dial.
   *
   * @param heldMs - how long the connection that ended was open; undefined if it never opened
   */
  next(heldMs: number | undefined): number {
    if (heldMs !== undefined && heldMs >= HELD_MS) this.#failures = 0;
    const failures = this.#failures++;
    if (failures === 0) return 0;
    // 2^10 is already far past the maximum wait, so the exponent need not grow further.
    return this.#shortened(Math.min(BACKOFF_MS_MAX, BACKOFF_MS_MIN * 2 ** Math.min(failures - 1, 10)));
  }

  /** The wait before the next probe of a peer whose machine refused the connection. */
  afterRefusal(): number {
    return this.#shortened(REFUSED_MS);
  }

  #shortened(waitMs: number): number {
    const fraction = (this.#random(1)[0] ?? 0) / 256;
    return waitMs * (1 - fraction / 2);
  }
}
