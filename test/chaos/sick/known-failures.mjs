// Faults of the product that are known and not mended yet. Such a row fails when its fault no longer shows,
// so that the list cannot outlive the fault. Any other failure of the row counts as usual.

import { exempt, fail } from '../../support/suite.mjs';
import { count } from './table.mjs';

/** Lost packets are drawn by chance, so a fault may not show in every run. */
const RUNS_MAX = 6;

export const KNOWN_FAILURES = {
  'lossy-machine-serving': {
    fault: 'a leader that loses packets keeps its node for some seconds, which costs blocks',
    shows: ({ verdict, doubled, refused }) => verdict === 'failed' && doubled?.length === 0 && refused.length === 0,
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
