// Faults of the product that are known and not mended yet. Any other failure of their rows counts as usual.

import { exempt, fail } from '../../support/suite.mjs';
import { count } from './table.mjs';

/** A cosigner that loses packets lets its node go within about eight seconds. More misses are another fault. */
const LOSSY_MISSES_MAX = 8;

/** With `always`, a row fails when it passes without the fault, so that the list cannot outlive the fault. */
const KNOWN_FAILURES = [
  {
    rows: /^no-answers-follower$/,
    fault: 'no status names a follower that answers no request',
    shows: ({ verdict, looks }) => verdict === 'passed' && looks.every(({ sick }) => sick.length === 0),
    always: true,
  },
  {
    rows: /^lossy-(link|machine)-serving/,
    fault: 'a cosigner that loses packets keeps its node for some seconds, which can cost blocks',
    shows: ({ verdict, cost, doubled }) =>
      verdict === 'failed' &&
      doubled?.length === 0 &&
      [...cost.atOnset, ...cost.later, ...cost.onHealing].length <= LOSSY_MISSES_MAX,
    // It depends on which packets are lost, and most runs do not show it.
    always: false,
  },
];

export function countWithKnownFailures(result) {
  const known = KNOWN_FAILURES.find(({ rows }) => rows.test(result.name));
  if (known?.shows(result)) exempt(`a known failure: ${known.fault}`);
  else if (known?.always && result.verdict === 'passed')
    fail(`it is no longer true that ${known.fault}`, 'Take it out of known-failures.mjs.');
  else count(result);
}
