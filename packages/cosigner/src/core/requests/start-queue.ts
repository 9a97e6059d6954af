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
/** With less time left, a request of an overloaded leader would expire when most of its work is done. */
const LEFT_MS_MIN = 300;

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

  /** Takes the requests of one turn. Those that are nearly out of time come last. */
  take(nowMs: number, isHeld: (request: HeldRequest) => boolean): HeldRequest[] {
    const [timely, late]: [HeldRequest[], HeldRequest[]] = [[], []];
    for (const request of this.#waiting) {
      if (timely.length === this.#perTurn) break;
      if (!isHeld(request)) this.#waiting.delete(request);
      else (request.deadlineMs - nowMs < LEFT_MS_MIN ? late : timely).push(request);
    }
    const taken = new Set([...timely, ...late].slice(0, this.#perTurn));
    // Within a turn the order stays, because a later step of a chain rules out an earlier one.
    return [...this.#waiting].filter((request) => taken.has(request) && this.#waiting.delete(request));
  }
}
