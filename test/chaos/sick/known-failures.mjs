// Faults of the product that are known and not mended yet. Such a row fails when its fault no longer shows,
// so that the list cannot outlive the fault. Any other failure of the row counts as usual.

import { exempt, fail } from '../../support/suite.mjs';
import { count } from './table.mjs';

const KNOWN_FAILURES = {
  'no-answers-follower': {
    fault: 'no status names a follower that answers no request',
    shows: ({ looks }) => looks.every(({ sick }) => sick.length === 0),
  },
};

export function countWithKnownFailures(result) {
  const known = KNOWN_FAILURES[result.name];
  if (known === undefined || result.verdict !== 'passed') count(result);
  else if (known.shows(result)) exempt(`a known failure: ${known.fault}`);
  else fail(`it is no longer true that ${known.fault}`, 'Take it out of known-failures.mjs.');
}
