/**
 * Remembers the messages that nodes asked for before a chain had its first signature. After a first
 * start, the cosigners may leave out one such height.
 */

import { mayLeaveFirstOut, type Plan } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import type { WorldEvent } from '../world-events.js';

export class AskedFirst {
  readonly #mayLeaveFirstOut: boolean;
  /** Chains with a signature. */
  readonly #signed = new Set<string>();
  readonly #asked = new Set<string>();

  constructor(plan: Plan) {
    this.#mayLeaveFirstOut = mayLeaveFirstOut(plan);
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'asked' && event.kind !== 'answered') return;
    const chainId = readSignBytes(event.message)?.chainId ?? '';
    if (event.kind === 'asked' && !this.#signed.has(chainId)) this.#asked.add(hex(event.message));
    if (event.kind === 'answered' && event.outcome.kind === 'signed') this.#signed.add(chainId);
  }

  /** Whether the cosigners may refuse a message because they left out its height. */
  mayBeLeftOut(message: Uint8Array): boolean {
    return this.#mayLeaveFirstOut && this.#asked.has(hex(message));
  }
}
