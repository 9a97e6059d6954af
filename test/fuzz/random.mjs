// Random numbers from a seed. The same seed, target and case number give the same choices, no
// matter what ran before or at the same time.

import { createHash } from 'node:crypto';
import { prng } from '../support/prng.mjs';

export class Random {
  #next;

  /** @param labels - seed, target, case number: whatever makes this one different from others */
  constructor(...labels) {
    this.#next = prng(createHash('sha256').update(labels.join('/')).digest().readUInt32LE(0));
  }

  /** A whole number from 0, below `bound`. */
  below(bound) {
    return Math.floor(this.#next() * bound);
  }

  chance(share) {
    return this.#next() < share;
  }

  pick(items) {
    return items[this.below(items.length)];
  }

  bytes(length) {
    return Buffer.from(Array.from({ length }, () => this.below(256)));
  }

  /**
   * Picks the value of one `[weight, value]` pair. A pair with twice the weight is picked twice as
   * often.
   */
  weighted(choices) {
    let left = this.below(choices.reduce((sum, [weight]) => sum + weight, 0));
    for (const [weight, value] of choices) {
      left -= weight;
      if (left < 0) return value;
    }
    throw new Error('impossible: a weight that is not there');
  }
}
