/** Checks the recent blocks of each chain, and the RPC endpoints that show them. */

import { shellWord } from '@quorumsign/base';
import { MISSED_IN_A_ROW_MIN } from '../../status/blocks-view.js';
import { hiderAmong } from '../../status/findings.js';
import { BEHIND_MAX, endpointWords, keepsUp, RPC_WARNING } from '../../status/on-chain.js';
import type { Finding } from '../../status/status-schema.js';
import { eachChain, type Found, type RunningCheck } from '../check.js';
import type { ChainFacts, RunningFacts } from './facts.js';

/** As in the alert `MissingBlocks`. */
export const PAGED_IN_A_ROW = 5;
/** A finding that has been shown for this long has raised its alert in Prometheus. `notify` says itself what it has told. */
const TOLD_MS = 75_000;
/** A tenth of the 100 blocks that a status has. */
const MISSES_MIN = 10;
const EXPLAIN = 'Run quorumsign explain HEIGHT for a missed height';

export const BLOCK_CHECKS: readonly RunningCheck[] = [
  {
    /** The key is not in the validator set. The validator is jailed or has too little stake, or this is another key. */
    code: 'outside-set',
    severity: 'warning',
    state: 'NOT IN SET',
    stops: true,
    next: 'Compare quorumsign keys show with your validator in an explorer',
    run: eachChain(({ chainId, live, validator }) => {
      if (live?.active !== false) return undefined;
      const detail = validator?.state === 'unregistered' ? 'No validator has this key' : 'The reason is not known';
      return { cause: `the validator is not in the active set of ${chainId}`, detail };
    }),
  },
  {
    /** Many other validators missed the same blocks. */
    code: 'missed-with-others',
    severity: 'warning',
    kind: 'blocks',
    state: 'SEE BLOCKS',
    hides: ['missing-blocks', 'miss-rate'],
    next: "Read the chain's announcements. These blocks count towards jail all the same",
    run: eachChain((chain) => {
      const { missedWithOthers: shared = 0, withOthersInARow = shared, missedInARow = 0 } = chain.live ?? {};
      if (shared === 0) return undefined;
      const misses = freshMisses(chain);
      if (missedInARow < MISSED_IN_A_ROW_MIN && misses < MISSES_MIN) return undefined;
      if (missedInARow - withOthersInARow >= PAGED_IN_A_ROW || misses - shared >= MISSES_MIN) return undefined;
      return {
        cause: `${shared} recent blocks of ${chain.chainId} lack the votes of this validator and of many others`,
      };
    }),
  },
  {
    /** The last blocks lack the vote, and the cluster knows no cause. */
    code: 'missing-blocks',
    severity: 'critical',
    state: 'NOT IN BLOCKS',
    hides: ['miss-rate'],
    next: EXPLAIN,
    run: eachChain(({ chainId, live }) => {
      if (live === undefined || live.missedInARow < MISSED_IN_A_ROW_MIN) return undefined;
      const first = BigInt(live.height ?? 0) - BigInt(live.missedInARow - 1);
      return {
        cause: `the last ${live.missedInARow} blocks of ${chainId} lack the validator's vote`,
        next: `Run quorumsign explain ${first} --chain ${shellWord(chainId)}`,
        ...(live.missedInARow < PAGED_IN_A_ROW ? { severity: 'warning', hides: [] } : {}),
      };
    }),
  },
  {
    /** Ten or more of the last 100 blocks lack the vote, outside a move, a pause or an outage that had its own message. */
    code: 'miss-rate',
    severity: 'warning',
    state: 'SEE BLOCKS',
    next: EXPLAIN,
    run: eachChain((chain) => {
      const misses = freshMisses(chain);
      return misses < MISSES_MIN
        ? undefined
        : { cause: `${misses} recent blocks of ${chain.chainId} lack the validator's vote` };
    }),
  },
  {
    /** An RPC endpoint fails or lags. */
    code: 'rpc',
    severity: 'warning',
    kind: RPC_WARNING,
    state: 'RPC TROUBLE',
    next: 'Read the log of that node, and check its address under rpc in quorumsign.yaml',
    run: eachChain(uselessEndpoints),
  },
];

/** Takes the misses of an outage out of the rate, but only when the operator has heard of that outage. */
export function excuseToldMisses(findings: readonly Finding[], { chains, memory }: RunningFacts): void {
  const told = findings
    .filter(({ hiddenBy, hides }) => hiddenBy === undefined && hides.includes('miss-rate'))
    .filter(({ code, severity, chainId }) => memory.note(`${code} ${severity} ${chainId}`) >= TOLD_MS);
  const outageOf = hiderAmong(told);
  for (const { chainId, onChain, memory: ofChain } of chains)
    if (onChain?.height && outageOf({ code: 'miss-rate', chainId })) ofChain.outageHeight = BigInt(onChain.height);
}

/** The misses since the validator came back into the set, and since its first vote after a hold or an outage. */
function freshMisses({ live, memory: { outageHeight } }: ChainFacts): number {
  if (live === undefined) return 0;
  const { blocks, height } = live;
  const outageAt = outageHeight === undefined ? -1 : blocks.length - 1 - Number(BigInt(height ?? 0) - outageHeight);
  // Verdicts lag behind the chain, so the old signer's last votes may show only after a quick resume.
  const since = outageAt < 0 ? blocks : blocks.slice(outageAt).replace(/^[sn]{0,5}[m?]+/, '');
  return since.slice(since.lastIndexOf('o') + 1).split('m').length - 1;
}

/** One finding for each chain, of this cosigner's own endpoints. */
function uselessEndpoints({ chainId, height: signed, isFloor, seen }: ChainFacts): Found | undefined {
  const onChain = seen[0]?.onChain;
  if (onChain === undefined) return undefined;
  const isLive = onChain.endpoints.some(keepsUp);
  const bad = onChain.endpoints.filter((endpoint) => {
    const { state, height } = endpoint;
    if (state !== 'stale') return !keepsUp(endpoint) && state !== 'unknown';
    // On a halted chain, or one with blocks on demand, a stale endpoint is right.
    return isLive || (!isFloor && BigInt(signed ?? 0) > BigInt(height ?? 0) + BEHIND_MAX);
  });
  const [first] = bad;
  if (first === undefined) return undefined;
  const what =
    bad.length === 1
      ? `RPC endpoint ${first.name} ${endpointWords({ ...first, height: null })}`
      : `${bad.length} RPC endpoints do not work: ${bad.map(({ name }) => name).join(', ')}`;
  const detail = isLive ? 'That does not delay signing' : 'Missed blocks and a second signer may go unseen';
  return { cause: `${chainId}: ${what}`, detail };
}
