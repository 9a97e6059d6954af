/**
 * Paces a leader that is asked for many votes at once (ADR 34). A few begin in each turn, and the
 * next turn comes when the process has done what had arrived before. So votes that are under way go
 * first, and heartbeats never wait behind the work of hundreds.
 *
 * Turns wait for no answer. So a leader with time to spare begins everything at once, however far
 * its peers are, and however slow its disk is.
 */

import type { HeldRequest } from '../types.js';

export const STARTS_PER_TURN = 8;

export class StartQueue {
  readonly #perTurn: number;
  /** In the order in which they came. */
  readonly #waiting = new Set<HeldRequest>();

  constructor(perTurn: number = STARTS_PER_TURN) {
    this.#perTurn = perTurn;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /**
   * @param held - number of requests that this cosigner holds, with this one
   * @returns whether the request waits for a turn now
   */
  defers(request: HeldRequest, held: number): boolean {
    if (this.isEmpty && held <= this.#perTurn) return false;
    this.#waiting.add(request);
    return true;
  }

  has(request: HeldRequest): boolean {
    return this.#waiting.has(request);
  }

  /**
   * Takes the requests of one turn: the oldest, until one has waited for half of its time. Then the
   * newest, or every vote would begin just too late to be signed.
   */
  take(nowMs: number, isHeld: (request: HeldRequest) => boolean): HeldRequest[] {
    for (const request of this.#waiting) if (!isHeld(request)) this.#waiting.delete(request);
    const waiting = [...this.#waiting];
    const isBehind = waiting.some(({ arrivedMs, deadlineMs }) => nowMs - arrivedMs > deadlineMs - nowMs);
    // Within a turn the order stays, because a later step of a chain rules out an earlier one.
    const taken = isBehind ? waiting.slice(-this.#perTurn) : waiting.slice(0, this.#perTurn);
    for (const request of taken) this.#waiting.delete(request);
    return taken;
  }
}
