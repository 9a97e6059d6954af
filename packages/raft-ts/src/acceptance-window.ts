/**
 * How far ahead of this member's term and log index a message may be. Without a limit, one message
 * could use up the terms or the indexes of every member.
 *
 * A fixed distance is not enough. A lying leader can push one member's term or log index right up
 * to the limit. Members slightly behind then reject that member's messages for ever. So when a
 * message above the limit has arrived, the limit rises by one step after ten election timeouts.
 * This bounds how fast terms and indexes can be used up.
 */
import type { Message } from './message.js';

/**
 * Terms that a message may be ahead of this member. With an election every third of a second it
 * takes half a year to get that far. To use up all terms takes tens of thousands of years.
 */
export const TERM_JUMP_MAX = 1n << 24n;

/**
 * Indexes that a snapshot may be ahead of this member's log: a century at a thousand entries a
 * second. With an election timeout of 0.3 s, a liar needs two months to use up all indexes.
 */
export const INDEX_JUMP_MAX = 1n << 42n;

/** Election timeouts from one rise of the limit to the next. */
export const JUMP_TIMEOUTS = 10;

export class AcceptanceWindow {
  readonly #periodTicks: number;
  readonly #term: Limit;
  readonly #index: Limit;
  #elapsed = 0;

  constructor(electionTicks: number, term: bigint, lastIndex: bigint) {
    this.#periodTicks = JUMP_TIMEOUTS * electionTicks;
    this.#term = new Limit(TERM_JUMP_MAX, term);
    this.#index = new Limit(INDEX_JUMP_MAX, lastIndex);
  }

  /** Whether a message is within the window. If not, the window will rise. */
  includes(message: Message): boolean {
    if (!this.#term.includes(message.term)) return false;
    return message.type !== 'snapshot' || this.#index.includes(message.snapshot.index);
  }

  /** Call once a tick, with this member's current term and the last index of its log. */
  tick(term: bigint, lastIndex: bigint): void {
    this.#elapsed += 1;
    if (this.#elapsed < this.#periodTicks) return;
    this.#elapsed = 0;
    this.#term.move(term);
    this.#index.move(lastIndex);
  }
}

class Limit {
  readonly #jump: bigint;
  #value: bigint;
  #hasWaiters = false;

  constructor(jump: bigint, from: bigint) {
    this.#jump = jump;
    this.#value = from + jump;
  }

  includes(value: bigint): boolean {
    if (value <= this.#value) return true;
    this.#hasWaiters = true;
    return false;
  }

  move(from: bigint): void {
    this.#value = (this.#hasWaiters ? this.#value : from) + this.#jump;
    this.#hasWaiters = false;
  }
}
