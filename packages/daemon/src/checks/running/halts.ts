/**
 * Tells a halt of the whole chain from our own failure. A stuck node that is also the endpoint looks
 * just like a halt. So a halt hides a page only where the cluster's own high-water mark agrees with
 * it, and only for a limited time.
 */

import { eachChain, type Found, type RunningCheck } from '../check.js';
import { PAGED_IN_A_ROW } from './blocks.js';
import type { ChainFacts, RunningFacts } from './facts.js';
import { LOST_NODES, LOST_VOTES } from './votes.js';

/** Most upgrades take minutes, and most chains jail after many hours. */
export const HALT_MS_MAX = 3_600_000;
/** A single endpoint may be our own node, which would never show that the chain has gone on. */
export const ONE_ENDPOINT_MS_MAX = 900_000;
const ENDPOINTS_MIN = 2;
const STANDSTILL = ['near-jail', 'no-votes', ...LOST_VOTES, 'rpc'];

export const HALT_CHECKS: readonly RunningCheck[] = [
  {
    /** The last vote was at the height of a planned upgrade. */
    code: 'upgrade-halt',
    severity: 'warning',
    state: 'UPGRADE',
    stops: true,
    hides: ['chain-halted', 'upgrade-planned', ...STANDSTILL, ...LOST_NODES],
    next: 'Start the node with the new program. The cosigners need no change',
    run: eachChain(upgradeHalt),
  },
  {
    /** No endpoint has had a new block for a long time. If the chain goes on, your node is stuck. */
    code: 'chain-halted',
    severity: 'warning',
    state: 'HALTED',
    stops: true,
    hides: STANDSTILL,
    next: "Compare the height with an explorer, and read the chain's announcements",
    run: eachChain(chainHalted),
  },
  {
    /** The chain has scheduled an upgrade. */
    code: 'upgrade-planned',
    severity: 'note',
    next: "Have the node's new program ready by then",
    run: eachChain(({ chainId, validator, tip }) => {
      if (!validator?.upgrade || tip > BigInt(validator.upgrade.height)) return undefined;
      const { name, height } = validator.upgrade;
      return { cause: `${chainId} plans the upgrade ${JSON.stringify(name)} at height ${height}` };
    }),
  },
];

function upgradeHalt(chain: ChainFacts, facts: RunningFacts): Found | undefined {
  const { chainId, memory, signed, tip, silence, lacksNode, onChain } = chain;
  if (memory.upgrade === undefined || !(silence || lacksNode || onChain?.halt)) return undefined;
  const height = BigInt(memory.upgrade.height);
  // The old program still votes for the upgrade's block. The new one waits for the others at the next.
  if (signed < height - 1n || signed > height + 1n) return undefined;
  if (tip >= height + BigInt(PAGED_IN_A_ROW) || !mayWait(chain, facts)) return undefined;
  const endpoints = chain.seen.flatMap((each) => each.onChain?.endpoints ?? []);
  const isAlone = new Set(endpoints.map(({ name }) => name)).size < ENDPOINTS_MIN;
  if (isAlone && silence && facts.nowMs - silence.sinceMs >= ONE_ENDPOINT_MS_MAX) return undefined;
  const answers = endpoints.some(({ state }) => state === 'live' || state === 'stale');
  const doubt = answers ? isAlone && 'The only RPC endpoint may be stuck' : 'No RPC endpoint answers';
  return {
    reason: 'upgrade',
    cause: `${chainId} has stopped for the upgrade ${JSON.stringify(memory.upgrade.name)} at height ${height}`,
    detail: doubt ? `${doubt}, so it is not known whether the chain has gone on` : undefined,
  };
}

function chainHalted(chain: ChainFacts, facts: RunningFacts): Found | undefined {
  const { chainId, onChain, silence, signed, tip, lacksNode } = chain;
  if (onChain?.halt === undefined || !silence) return undefined;
  const { height, needsUs } = onChain.halt;
  if (signed > BigInt(height) + 1n || tip > BigInt(height)) return undefined;
  const agreeing = onChain.endpoints.filter((each) => each.state === 'stale' && each.height === height);
  const hasDoneItsPart = signed >= BigInt(height) && !lacksNode && mayWait(chain, facts);
  if (needsUs === false && agreeing.length >= ENDPOINTS_MIN && hasDoneItsPart)
    return {
      reason: 'unplanned',
      cause: `${chainId} has halted at height ${height}, although this validator has voted`,
    };
  const doubt = needsUs ? 'it cannot go on without this validator' : 'it is not known whether the fault is ours';
  return { reason: 'unplanned', cause: `${chainId} shows no block above height ${height}, and ${doubt}`, hides: [] };
}

/** Whether the cluster has failed no new vote, and the halt is still young. */
function mayWait({ silence, seen, signed }: ChainFacts, { nowMs }: RunningFacts): boolean {
  if (!silence) return true;
  if (nowMs - silence.sinceMs >= HALT_MS_MAX) return false;
  if (silence.cause === 'no-node' || silence.cause === 'not-asked') return true;
  // A node that restarts asks for its last votes again, and is refused.
  const failed = seen.flatMap(({ progress }) => progress?.unsigned ?? []);
  return (
    failed.length > 0 &&
    failed.every(({ outcome, asked }) => outcome !== 'given-up' && asked !== null && BigInt(asked.height) <= signed)
  );
}
