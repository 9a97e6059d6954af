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
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import type { ChainWatchEvents, WatchedChain } from './chain-watch.js';
import { RpcWatch } from './rpc-watch.js';

const KEYS_POLL_MS = 500;

export interface OpenWatchOptions {
  readonly home: string;
  readonly cosigner: Pick<Cosigner, 'status'>;
  /** Each gets every event. Add them before `start`. */
  readonly listeners: readonly Partial<ChainWatchEvents>[];
  readonly addressBook: AddressBook;
  readonly logger: Logger;
  readonly context: Pick<DaemonContext, 'every'>;
}

type Endpoints = ReadonlyMap<string, readonly Endpoint[]>;

export class OpenWatch extends RpcWatch {
  readonly #options: OpenWatchOptions;
  #endpoints: Endpoints;
  #ahead: readonly WatchedChain[] = [];
  #cancelLooks: (() => void) | undefined;

  /** @throws Problem for a file that cannot be used */
  static async open(config: Config, options: OpenWatchOptions): Promise<OpenWatch> {
    return new OpenWatch(await readAll(options.home, config), options);
  }

  private constructor(endpoints: Endpoints, options: OpenWatchOptions) {
    const { listeners, logger, addressBook } = options;
    super({ clock: systemClock, logger, addressBook, events: toAll(listeners, logger) });
    this.#endpoints = endpoints;
    this.#options = options;
  }

  /** Begins to read the endpoints. */
  start(): void {
    this.#cancelLooks ??= this.#options.context.every(KEYS_POLL_MS, () => this.refreshKeys());
    this.refreshKeys();
  }

  override stop(): Promise<void> {
    this.#cancelLooks?.();
    this.#cancelLooks = undefined;
    return super.stop();
  }

  /** Takes the cosigner's keys at once, and not at the next look. */
  refreshKeys(): void {
    if (this.#cancelLooks === undefined) return;
    const chains = this.#endpoints.size === 0 ? [] : this.#options.cosigner.status().chains;
    const own = chains
      .filter(({ chainId }) => !this.#ahead.some((each) => each.chainId === chainId))
      .map((chain) => ({
        chainId: chain.chainId,
        endpoints: this.#endpoints.get(chain.chainId) ?? [],
        publicKeys: keysOf(chain),
      }));
    this.set([...this.#ahead, ...own]);
  }

  /** Also watches chains that the cosigner does not have yet. @returns ends that, from the next look on */
  watchAhead(chains: readonly WatchedChain[]): () => void {
    this.#ahead = chains;
    this.refreshKeys();
    return () => {
      this.#ahead = [];
    };
  }

  /**
   * Reads the files of another configuration.
   *
   * @returns a function that applies it to all but the `unchanged` chains, and says what changed
   * @throws Problem for a file that cannot be used; then nothing was changed
   */
  async prepare(config: Config): Promise<(unchanged?: readonly string[]) => readonly string[]> {
    const found = await readAll(this.#options.home, config);
    return (unchanged = []) => {
      const before = this.#endpoints;
      this.#endpoints = new Map([
        ...[...found].filter(([chainId]) => !unchanged.includes(chainId)),
        ...[...before].filter(([chainId]) => unchanged.includes(chainId)),
      ]);
      this.refreshKeys();
      return changesOf(before, this.#endpoints);
    };
  }
}

/** The chains of these new shares that have endpoints. @throws Problem `key`, `FILE` */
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
