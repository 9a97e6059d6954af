/** Without a seed, fast-check takes one from the clock, and a commit could pass once and fail the next time. */

import * as fc from 'fast-check';

const { QUORUMSIGN_TEST_SEED = '1' } = process.env;
if (!/^\d+$/.test(QUORUMSIGN_TEST_SEED))
  throw new Error(`expected QUORUMSIGN_TEST_SEED to be a whole number, found "${QUORUMSIGN_TEST_SEED}"`);
fc.configureGlobal({ seed: Number(QUORUMSIGN_TEST_SEED) });
