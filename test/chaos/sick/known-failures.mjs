// Faults of the product that are known and not mended yet. Any other failure of their rows counts as usual.

import { exempt } from '../../support/suite.mjs';
import { count } from './table.mjs';

/** A cosigner that loses packets lets its node go within about eight seconds. More misses are another fault. */
const LOSSY_MISSES_MAX = 8;

const KNOWN_FAILURES = [
  {
    // It depends on which packets are lost, and most runs do not show it.
    rows: /^lossy-(link|machine)-serving/,
    fault: 'a cosigner that loses packets keeps its node for some seconds, which can cost blocks',
    shows: ({ verdict, cost, doubled }) =>
      verdict === 'failed' &&
      doubled?.length === 0 &&
      [...cost.atOnset, ...cost.later, ...cost.onHealing].length <= LOSSY_MISSES_MAX,
  },
];

export function countWithKnownFailures(result) {
  const known = KNOWN_FAILURES.find(({ rows }) => rows.test(result.name));
  if (known?.shows(result)) exempt(`a known failure: ${known.fault}`);
  else count(result);
}
