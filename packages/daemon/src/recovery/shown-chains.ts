/** One look at the chains of a recovery, as evidence against its heights. */

import { chainEvidence, type DatedHeight, type HomeKnowledge, type ResetEvidence } from '@quorumsign/core';
import { type HomeContext, type RecoveringHome, readEndpoints } from '@quorumsign/home';
import { chainOfKeyId, parseSignBytes } from '@quorumsign/sign-state';
import type { SeenPrecommit, WatchedChain } from '../chain-watch/chain-watch.js';
import { lookOnce } from '../chain-watch/look-once.js';
import { readingsOf } from '../readings/live-readings.js';

/** The cosigner is stopped meanwhile, so an endpoint that hangs must not cost more. */
export const LOOK_MS_MAX: number = 4000;

/** @returns an entry for each of these chains that has `rpc`. Missing evidence is a warning */
export async function lookAtChains(
  { home, config, reading }: RecoveringHome,
  { chainIds, homes }: { readonly chainIds: readonly string[]; readonly homes: readonly HomeKnowledge[] },
  context: Pick<HomeContext, 'environment'>,
): Promise<Map<string, Partial<ResetEvidence>>> {
  const chains: WatchedChain[] = [];
  for (const chain of config.chains.filter(({ chainId, rpc }) => rpc?.length && chainIds.includes(chainId))) {
    // A restored home lacks the files that were outside it.
    const endpoints = await readEndpoints(home, chain).catch((error: Error) => reading.warn(error.message));
    if (endpoints) chains.push({ chainId: chain.chainId, endpoints, publicKeys: keysInHomes(chain.chainId, homes) });
  }
  if (chains.length === 0) return new Map();
  const { views, precommits } = await lookOnce(chains, context, LOOK_MS_MAX);
  return new Map(
    views.map((view) => {
      const votes = precommits.filter(({ chainId }) => chainId === view.chainId).map(datedVote);
      return [view.chainId, { ...chainEvidence(readingsOf(view)), votes }];
    }),
  );
}

export function datedVote({ height, signBytes }: SeenPrecommit): DatedHeight {
  const { seconds, nanos } = parseSignBytes(signBytes).timestamp;
  return { height, timeMs: Number(seconds) * 1000 + Math.floor(nanos / 1e6) };
}

/** Every key that a home has for a chain. */
export function keysInHomes(chainId: string, homes: readonly HomeKnowledge[]): Uint8Array[] {
  const ids = [
    chainId,
    ...homes.flatMap(({ furtherChains }) =>
      furtherChains.flatMap((each) => (each.chainId === chainId ? each.keyOf : [])),
    ),
  ];
  const keys = homes
    .flatMap(({ shareSets }) => shareSets.flatMap(({ chains }) => chains))
    .flatMap((key) => (ids.includes(chainOfKeyId(key.chainId)) ? [key.key] : []));
  return [...new Map(keys.map((key) => [Buffer.from(key).toString('hex'), key])).values()];
}
