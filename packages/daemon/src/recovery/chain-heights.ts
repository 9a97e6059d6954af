/** Reads the heights for a recovery from the chains, while no cosigner runs. */

import { systemClock as clock } from '@quorumsign/base';
import { liveHeights } from '@quorumsign/core';
import { type Config, readEndpoints } from '@quorumsign/home';
import { parseSignBytes } from '@quorumsign/sign-state';
import type { SeenPrecommit, WatchedChain } from '../chain-watch/chain-watch.js';
import { CommandWatch } from '../chain-watch/look-once.js';
import type { DaemonContext } from '../context.js';
import { awaitQuiet, type NoQuiet, type QuietDeps } from '../readings/await-quiet.js';
import { readingsOf } from '../readings/live-readings.js';

/** A recovery must not wait long for a chain that has halted, because that one needs the validator. */
const LIVE_MS_MAX = 15_000;
/** More than the commits that all endpoints show at first. */
const SIGNED_MAX = 256;

export interface ReadHeight {
  readonly chainId: string;
  /** The chain has reached it, after blocks without a signature of the key. Or why there is none. */
  readonly found: bigint | NoQuiet;
}

/**
 * @param wanted - those without `rpc` in the configuration are left out
 * @throws Problem `key`, `FILE`
 */
export async function readChainHeights(
  { home, config }: { readonly home: string; readonly config: Config },
  wanted: readonly Omit<WatchedChain, 'endpoints'>[],
  context: Pick<DaemonContext, 'environment' | 'now'>,
): Promise<ReadHeight[]> {
  const chains: WatchedChain[] = [];
  for (const each of wanted) {
    const chain = config.chains.find(({ chainId }) => chainId === each.chainId);
    if (chain?.rpc?.length) chains.push({ ...each, endpoints: await readEndpoints(home, chain) });
  }
  const signed = new Map<string, { readonly height: bigint; readonly timeMs: number }[]>();
  const precommit = ({ chainId, height, signBytes }: SeenPrecommit): void => {
    const timeMs = Number(parseSignBytes(signBytes).timestamp.seconds) * 1000;
    const all = [...(signed.get(chainId) ?? []), { height, timeMs }];
    signed.set(chainId, all.sort((a, b) => Number(b.height - a.height)).slice(0, SIGNED_MAX));
  };
  const startMs = context.now().getTime();
  await using watch = new CommandWatch(context, precommit);
  watch.set(chains);
  return await Promise.all(
    chains.map(async ({ chainId }) => {
      const lastSigned: QuietDeps['lastSigned'] = () => {
        // An old signature above the live endpoints is from before the chain began again.
        const reach = liveHeights(readingsOf(watch.view(chainId)))?.reach;
        return signed.get(chainId)?.find(({ height, timeMs }) => timeMs >= startMs || height <= (reach ?? height));
      };
      return {
        chainId,
        found: await awaitQuiet(chainId, {
          watch,
          clock,
          now: () => context.now(),
          lastSigned,
          liveMsMax: LIVE_MS_MAX,
        }),
      };
    }),
  );
}
