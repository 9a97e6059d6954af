/** Checks for what a validator loses while its votes are signed. */

import { shellWord } from '@quorumsign/base';
import { FAULT_MS } from '../../health/judge-silence.js';
import { bestProposals } from '../../status/validator-view.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import type { ChainFacts } from './facts.js';

/** Every validator loses a round now and then. */
const LOST_IN_A_ROW_MIN = 3;
const SEE_NODE = "Compare the node's chain id and height with the chain's entry, and read its log";

/** The kind is a label of the alert, so one that only another cosigner knows is left out. */
const KINDS: readonly (readonly [kind: string, words: string, next: string])[] = [
  ['proposal', 'proposals', SEE_NODE],
  ['prevote', 'prevotes', SEE_NODE],
  ['precommit', 'precommits', SEE_NODE],
  ['extension', 'vote extensions', "Read the log of the node's application, which makes them"],
  [
    'second-extension',
    'second vote extensions',
    "Allow them with rawBytes.secondExtension in the chain's entry on every cosigner, and run quorumsign config reload",
  ],
  [
    'raw-bytes',
    'raw bytes',
    `Allow them in the chain's entry on every cosigner, and run quorumsign config reload. Celestia loses every proposal without rawBytes: { celestia: [compactBlock, "fibre/pp:v0", celestia-fibre-tls-v1] }`,
  ],
  ['public-key', 'requests for the public key', "Compare the node's chain id with the chain's entry"],
  [
    'unknown',
    'unknown messages',
    "Read in the node's log what it asks for, and see whether a newer Quorumsign supports this chain",
  ],
];

export const REQUEST_CHECKS: readonly RunningCheck[] = [
  {
    /** One kind of request keeps being refused. For `raw-bytes` and `second-extension`, set `rawBytes`. */
    code: 'requests-refused',
    severity: 'warning',
    state: 'REFUSALS',
    failsDoctor: true,
    hides: ['proposals-lost'],
    next: SEE_NODE,
    run: eachChain(refusedKinds),
  },
  {
    /** At three heights in a row, the validator's signed proposal did not become the block. */
    code: 'proposals-lost',
    severity: 'warning',
    state: 'PROPOSALS LOST',
    next: "Read the node's log at those heights",
    run: eachChain(({ chainId, seen }) => {
      const lost = bestProposals(seen)?.lost ?? [];
      if (lost.length < LOST_IN_A_ROW_MIN) return undefined;
      return {
        cause: `the signed proposals of ${chainId} do not become blocks`,
        detail: `The last ones were at the heights ${lost.join(', ')}`,
        next: `Run quorumsign explain ${lost.at(-1)} --chain ${shellWord(chainId)}. If it was signed in time, check the node's log, clock and peers`,
      };
    }),
  },
];

/** Two refusals are enough, unless they are so close that they may be one request of several nodes. */
function refusedKinds({ chainId, seen, pause }: ChainFacts): Found[] {
  const open = seen.flatMap(({ refusals }) => refusals?.open ?? []).sort((a, b) => a.lastAgeMs - b.lastAgeMs);
  if (pause || open.length === 0) return [];
  return KINDS.flatMap(([kind, words, next]) => {
    const alike = open.filter((each) => each.kind === kind);
    const [last] = alike;
    if (last === undefined || alike.every(({ firstAgeMs }) => firstAgeMs - last.lastAgeMs < FAULT_MS)) return [];
    return {
      reason: kind,
      cause: `${words} of ${chainId} keep being refused`,
      detail: `The last request was of ${last.node}: ${last.reason}`,
      next,
      ...(kind === 'raw-bytes' ? {} : { hides: [] }),
    };
  });
}
