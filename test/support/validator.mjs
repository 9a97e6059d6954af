// The tests ask for votes with the validator of the demo.

import { Validator as DemoValidator } from '../../packages/cli/dist/demo/validator.js';
import { excuseByLoad } from './excuse.mjs';
import { isBusy } from './patience.mjs';

export { blockOf, MISSED_MS, testNode } from '../../packages/cli/dist/demo/validator.js';

/** The demo's validator asks about the machine only to excuse a late vote. Here that skips the run. */
export class Validator extends DemoValidator {
  /** @param {import('../../packages/cli/dist/demo/validator.js').ValidatorOptions} options */
  constructor({ isMachineBusy = isBusy, ...options }) {
    const excuses = () => {
      const isExcused = isMachineBusy();
      if (isExcused) excuseByLoad('the times of votes');
      return isExcused;
    };
    super({ ...options, isMachineBusy: excuses });
  }
}

/** A gap is in `longestGapMs` only when it has ended. So call this before reading that. */
export function untilNextVote(cluster, validators) {
  const sinceMs = performance.now();
  return cluster.until(async () => validators.every(({ lastSignedMs }) => lastSignedMs > sinceMs), 'the next vote');
}
