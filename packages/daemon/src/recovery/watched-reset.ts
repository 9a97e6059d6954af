/**
 * Plans a reset against what the chain's endpoints show. At one look, a chain that has just halted is
 * like one that goes on. So an endpoint's word against a reset counts only once it shows a new block.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock } from '@quorumsign/base';
import { chainEvidence, type DatedHeight, type ResetEvidence, type ResetVerdict } from '@quorumsign/core';
import type { ChainWatch, WatchedChain } from '../chain-watch/chain-watch.js';
import { CommandWatch } from '../chain-watch/look-once.js';
import type { DaemonContext } from '../context.js';
import { readingsOf } from '../readings/live-readings.js';
import { datedVote, LOOK_MS_MAX } from './shown-chains.js';

/** A chain counts as halted after this many block times, within the bounds below. */
const HALTED_BLOCKS = 3;
const WAIT_MS_MIN = 3000;
const WAIT_MS_MAX = 30_000;
const BLOCK_MS_UNKNOWN = 4000;
const POLL_MS = 500;
/** An endpoint shows its last 20 commits. Votes further from its tip are another endpoint's. */
const NEAR_HEIGHTS = 32n;

/**
 * @param plan - `planReset` with the store and the claim
 * @returns the refusal, if an endpoint speaks against the reset
 */
export async function watchReset(
  chain: WatchedChain,
  plan: (shown: ResetEvidence) => ResetVerdict,
  context: Pick<DaemonContext, 'environment'>,
): Promise<ResetVerdict | undefined> {
  const { chainId } = chain;
  const seen: DatedHeight[] = [];
  await using watch = new CommandWatch(context, (each) => seen.push(datedVote(each)));
  watch.set([chain]);
  await watch.firstLook(LOOK_MS_MAX);
  const view = watch.view(chainId);
  const farAbove = chainEvidence(readingsOf(view))?.farAbove;
  // One that is far behind is stale too, and still advances.
  const usable = (view?.endpoints ?? []).filter(({ state }) => state === 'live' || state === 'stale');
  const verdicts = await Promise.all(
    usable.map(async ({ name, height: tip = 0n }) => {
      const votes = seen.filter(({ height }) => height <= tip + 1n && height > tip - NEAR_HEIGHTS);
      const verdict = plan({ tip, farAbove, votes });
      if (verdict.kind === 'plan') return undefined;
      const { refusal } = verdict;
      if (refusal.code === 'CHAIN_GOES_ON' && refusal.height > 1n && refusal.height <= tip) {
        const header = await watch.readCommit(chainId, name, refusal.height - 1n);
        if ('height' in header && plan({ tip, farAbove, votes, header }).kind === 'plan') return undefined;
      }
      return (await advances(watch, { chainId, name, tip })) ? verdict : undefined;
    }),
  );
  return verdicts.find((each) => each !== undefined);
}

async function advances(
  watch: ChainWatch,
  { chainId, name, tip }: { readonly chainId: string; readonly name: string; readonly tip: bigint },
): Promise<boolean> {
  const blockMs = watch.view(chainId)?.blockMs ?? BLOCK_MS_UNKNOWN;
  const untilMs = clock.nowMs() + Math.min(WAIT_MS_MAX, Math.max(WAIT_MS_MIN, HALTED_BLOCKS * blockMs));
  while (clock.nowMs() < untilMs) {
    await sleep(POLL_MS);
    const newest = await watch.readCommit(chainId, name);
    if ('height' in newest && newest.height > tip) return true;
  }
  return false;
}
