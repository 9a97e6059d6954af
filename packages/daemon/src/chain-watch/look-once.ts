/** Watches some endpoints for a moment, for a command that runs without a cosigner. */

import { silentLogger, systemClock } from '@quorumsign/base';
import { type HomeContext, type Names, openNames } from '@quorumsign/home';
import type { ChainView, ChainWatchEvents, SeenPrecommit, WatchedChain } from './chain-watch.js';
import { RpcWatch } from './rpc-watch.js';

const LOOK_MS_MAX = 12_000;

/** It has a resolver of its own, which `await using` ends with it. */
export class CommandWatch extends RpcWatch implements AsyncDisposable {
  readonly #names: Names;

  constructor(context: Pick<HomeContext, 'environment'>, precommit: ChainWatchEvents['precommit']) {
    const names = openNames(context);
    super({ clock: systemClock, logger: silentLogger, addressBook: names.addressBook, events: { precommit } });
    this.#names = names;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop().finally(this.#names.close);
  }
}

export interface Look {
  /** Of the chains that have endpoints. An endpoint that is too slow for the look is `unknown`. */
  readonly views: readonly ChainView[];
  /** Those in the last commits. */
  readonly precommits: readonly SeenPrecommit[];
}

export async function lookOnce(
  chains: readonly WatchedChain[],
  context: Pick<HomeContext, 'environment'>,
  msMax: number = LOOK_MS_MAX,
): Promise<Look> {
  const precommits: SeenPrecommit[] = [];
  await using watch = new CommandWatch(context, (seen) => precommits.push(seen));
  watch.set(chains);
  await watch.firstLook(msMax);
  return { views: chains.flatMap(({ chainId }) => watch.view(chainId) ?? []), precommits };
}
