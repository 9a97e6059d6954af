/**
 * Whether a chain halts without the validator. A block needs more than two thirds of the voting
 * power, so it does if the validator has a third or more.
 *
 * Voting power changes slowly. So each cosigner asks for itself, seldom, and keeps the last answer.
 */

import type { Clock } from '@quorumsign/base';
import { type Asked, firstAnswer } from './questions.js';

const REFRESH_MS = 300_000;
const RETRY_MS_MIN = 1000;

export class VotingPower {
  isNeeded: boolean | undefined;
  readonly #clock: Clock;
  #dueMs = Number.NEGATIVE_INFINITY;
  #retryMs = RETRY_MS_MIN;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isDue(): boolean {
    return this.#clock.nowMs() >= this.#dueMs;
  }

  /** It never rejects. */
  async read(asked: readonly Asked[]): Promise<void> {
    this.#dueMs = this.#clock.nowMs() + REFRESH_MS;
    const answer = await firstAnswer(asked, this.#clock, ({ reader }) => reader.hasThirdOfPower());
    if (typeof answer === 'boolean') {
      this.isNeeded = answer;
      this.#retryMs = RETRY_MS_MIN;
      return;
    }
    this.#dueMs = this.#clock.nowMs() + this.#retryMs;
    this.#retryMs = Math.min(REFRESH_MS, 2 * this.#retryMs);
  }
}
