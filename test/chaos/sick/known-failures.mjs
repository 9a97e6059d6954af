// Faults of the product that are known and not mended yet. Such a row fails when its fault no longer shows,
// so that the list cannot outlive the fault. Any other failure of the row counts as usual.

import { exempt, fail } from '../../support/suite.mjs';
import { count } from './table.mjs';

/** Lost packets are drawn by chance, so a fault may not show in every run. */
const RUNS_MAX = 6;
/** The lossy leader lets its node go within about eight seconds. More misses are another fault. */
const MISSES_MAX = 8;

export const KNOWN_FAILURES = {
  'lossy-machine-serving': {
    fault: 'a leader that loses packets keeps its node for some seconds, which costs blocks',
    shows: ({ verdict, cost, doubled, refused }) =>
      verdict === 'failed' &&
      cost !== undefined &&
      [...doubled, ...refused].length === 0 &&
      [...cost.atOnset, ...cost.later, ...cost.onHealing].length <= MISSES_MAX,
  },
  'no-answers-follower': {
    fault: 'no status names a follower that answers no request',
    shows: ({ verdict, looks }) => verdict === 'passed' && looks.every(({ sick }) => sick.length === 0),
  },
};

/** Runs a row until it shows its fault, and counts it. @param {() => Promise<any>} runRow @returns its last result */
export async function expectFailure({ fault, shows }, runRow) {
  for (let runs = 1; ; runs++) {
    const result = await runRow();
    if (shows(result)) exempt(`a known failure: ${fault}`);
    else if (result.verdict !== 'passed') count(result);
    else if (runs === RUNS_MAX) fail(`none of ${runs} runs shows that ${fault}`, 'Take it out of known-failures.mjs.');
    else continue;
    return result;
  }
}
