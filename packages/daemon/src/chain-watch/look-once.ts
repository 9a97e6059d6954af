/** One look at some endpoints, for a command that runs without a cosigner. */

import { silentLogger, systemClock } from '@quorumsign/base';
import type { AddressBook } from '@quorumsign/net/dial';
import type { ChainView, SeenPrecommit, WatchedChain } from './chain-watch.js';
import { RpcWatch } from './rpc-watch.js';

const LOOK_MS_MAX = 12_000;

export interface Look {
  /** Of the chains that have endpoints. An endpoint that is too slow for the look is `unknown`. */
  readonly views: readonly ChainView[];
  /** Those in the last commits. */
  readonly precommits: readonly SeenPrecommit[];
}

export async function lookOnce(
  chains: readonly WatchedChain[],
  { addressBook, msMax = LOOK_MS_MAX }: { readonly addressBook: AddressBook; readonly msMax?: number },
): Promise<Look> {
  const precommits: SeenPrecommit[] = [];
  const events = { precommit: (seen: SeenPrecommit) => void precommits.push(seen) };
  const watch = new RpcWatch({ clock: systemClock, logger: silentLogger, addressBook, events });
  try {
    watch.set(chains);
    await watch.firstLook(msMax);
    return { views: chains.flatMap(({ chainId }) => watch.view(chainId) ?? []), precommits };
  } finally {
    await watch.stop();
  }
}
