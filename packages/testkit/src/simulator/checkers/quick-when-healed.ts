/**
 * Rule 7 with a time limit. In a rush (`prober.ts`) nothing is wrong with any disk, network or
 * cosigner. So every answer comes within a few round trips and syncs. No signature may wait for
 * something that only a timer starts.
 */

import { PROBE_RUSH } from '../prober.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

/**
 * Three round trips of at most 6 ms, and two syncs. An answer that also waits for a tick is
 * sometimes later than this, because ticks are 20 ms apart.
 */
const ANSWERED_MS = 25;

export class QuickWhenHealed implements Checker {
  /** The open request of each cosigner. There is only one at a time. */
  readonly #asked = new Map<string, { readonly atMs: number; readonly text: string }>();

  observe(event: WorldEvent, nowMs: number): void {
    if ((event.kind !== 'asked' && event.kind !== 'answered') || event.node !== PROBE_RUSH) return;
    const { cosigner } = event;
    if (event.kind === 'answered') this.#answered(cosigner, nowMs);
    else if (!this.#asked.has(cosigner)) {
      const height = readSignBytes(event.message)?.height;
      this.#asked.set(cosigner, { atMs: nowMs, text: `height ${height} asked of ${cosigner}` });
    }
  }

  finish(nowMs: number): void {
    for (const cosigner of [...this.#asked.keys()]) this.#answered(cosigner, nowMs);
  }

  #answered(cosigner: string, nowMs: number): void {
    const asked = this.#asked.get(cosigner);
    this.#asked.delete(cosigner);
    if (asked !== undefined && nowMs - asked.atMs > ANSWERED_MS) {
      throw new Violation(
        'no vote waits where all is well',
        `${asked.text}, answered after ${Math.round(nowMs - asked.atMs)} ms`,
      );
    }
  }
}
