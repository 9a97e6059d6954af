/**
 * The chain watch of a running cosigner. Endpoints come from the configuration, and keys from the
 * cosigner, because a chain may get its key at any time.
 */

import { isDeepStrictEqual } from 'node:util';
import { type Logger, systemClock } from '@quorumsign/base';
import type { SharedChain } from '@quorumsign/core';
import { type Config, readEndpoints } from '@quorumsign/home';
import type { AddressBook } from '@quorumsign/net/dial';
import type { Endpoint } from '@quorumsign/net/http';
import { chainOfKeyId } from '@quorumsign/sign-state';
import type { ChainWatch, ChainWatchEvents, WatchedChain } from '../chain-watch/chain-watch.js';
import { RpcWatch } from '../chain-watch/rpc-watch.js';
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';

const KEYS_POLL_MS = 500;

export interface OpenWatchOptions {
  readonly home: string;
  readonly config: Config;
  readonly cosigner: Pick<Cosigner, 'status'>;
  /** Each gets every event. Add them before `start`. */
  readonly listeners: readonly Partial<ChainWatchEvents>[];
  readonly addressBook: AddressBook;
  readonly logger: Logger;
}

export interface OpenWatch extends ChainWatch {
  /** Begins to read the endpoints. */
  start(): void;
  /** Takes the cosigner's keys at once, and not at the next look. */
  refreshKeys(): void;
  /** Also watches chains that the cosigner does not have yet. @returns ends that, from the next look on */
  watchAhead(chains: readonly WatchedChain[]): () => void;
  /**
   * Reads the files of another configuration.
   *
   * @returns a function that applies it to all but the `unchanged` chains, and says what changed
   * @throws KeystoreError, Problem `FILE`; then nothing was changed
   */
  prepare(config: Config): Promise<(unchanged?: readonly string[]) => readonly string[]>;
}

type Endpoints = ReadonlyMap<string, readonly Endpoint[]>;

/** @throws KeystoreError, Problem `FILE` */
export async function openChainWatch(
  { home, config, cosigner, listeners, addressBook, logger }: OpenWatchOptions,
  context: Pick<DaemonContext, 'every'>,
): Promise<OpenWatch> {
  let endpoints = await readAll(home, config);
  let ahead: readonly WatchedChain[] = [];
  let cancelLooks: (() => void) | undefined;
  const watch = new RpcWatch({ clock: systemClock, logger, addressBook, events: toAll(listeners, logger) });
  const refreshKeys = (): void => {
    if (cancelLooks === undefined) return;
    const chains = endpoints.size === 0 ? [] : cosigner.status().chains;
    watch.set([
      ...ahead,
      ...chains
        .filter(({ chainId }) => !ahead.some((each) => each.chainId === chainId))
        .map((chain) => ({
          chainId: chain.chainId,
          endpoints: endpoints.get(chain.chainId) ?? [],
          publicKeys: keysOf(chain),
        })),
    ]);
  };
  return {
    set: (chains) => watch.set(chains),
    view: (chainId) => watch.view(chainId),
    firstLook: (msMax) => watch.firstLook(msMax),
    blockAt: (chainId, height) => watch.blockAt(chainId, height),
    request: (chainId, method, params) => watch.request(chainId, method, params),
    readTip: (chainId) => watch.readTip(chainId),
    readCommit: (chainId, endpoint, height) => watch.readCommit(chainId, endpoint, height),
    refreshKeys,
    watchAhead: (chains) => {
      ahead = chains;
      refreshKeys();
      return () => {
        ahead = [];
      };
    },
    start: () => {
      cancelLooks ??= context.every(KEYS_POLL_MS, refreshKeys);
      refreshKeys();
    },
    prepare: async (next) => {
      const found = await readAll(home, next);
      return (unchanged = []) => {
        const read = new Map([
          ...[...found].filter(([chainId]) => !unchanged.includes(chainId)),
          ...[...endpoints].filter(([chainId]) => unchanged.includes(chainId)),
        ]);
        const changes = changesOf(endpoints, read);
        endpoints = read;
        refreshKeys();
        return changes;
      };
    },
    stop: () => {
      cancelLooks?.();
      cancelLooks = undefined;
      return watch.stop();
    },
  };
}

/** The chains of these new shares that have endpoints. @throws KeystoreError, Problem `FILE` */
export async function readAddedChains(
  home: string,
  config: Config,
  added: readonly SharedChain[],
): Promise<WatchedChain[]> {
  const chains = config.chains.filter(({ chainId }) => added.some((each) => each.chainId === chainId));
  return [...(await readAll(home, { ...config, chains }))].map(([chainId, endpoints]) => ({
    chainId,
    endpoints,
    publicKeys: added.filter((each) => chainOfKeyId(each.chainId) === chainId).map(({ group }) => group.groupKey),
  }));
}

/** The keys whose precommits are looked for. */
function keysOf({ publicKey, rotation }: ReturnType<Cosigner['status']>['chains'][number]): Uint8Array[] {
  if (rotation !== undefined) return [rotation.oldKey, rotation.nextKey];
  return publicKey === undefined ? [] : [publicKey];
}

async function readAll(home: string, { chains }: Config): Promise<Endpoints> {
  const all = new Map<string, readonly Endpoint[]>();
  for (const chain of chains) if (chain.rpc?.length) all.set(chain.chainId, await readEndpoints(home, chain));
  return all;
}

function changesOf(before: Endpoints, after: Endpoints): string[] {
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((chainId) => !isDeepStrictEqual(before.get(chainId), after.get(chainId)))
    .map((chainId) => {
      const names = after.get(chainId)?.map(({ name }) => name);
      return `RPC endpoints of ${chainId} changed: ${names?.join(', ') ?? 'none is left'}`;
    });
}

/** A listener that fails must not hide a second signer from the next one. */
function toAll(listeners: readonly Partial<ChainWatchEvents>[], logger: Logger): ChainWatchEvents {
  const tell = (call: (listener: Partial<ChainWatchEvents>) => void): void => {
    for (const listener of listeners) {
      try {
        call(listener);
      } catch (error) {
        logger.error({ reason: String(error) }, 'cannot use what an RPC endpoint showed');
      }
    }
  };
  return {
    precommit: (seen) => tell((each) => each.precommit?.(seen)),
    block: (chainId, block, isOld) => tell((each) => each.block?.(chainId, block, isOld)),
    changed: (chainId) => tell((each) => each.changed?.(chainId)),
  };
}
