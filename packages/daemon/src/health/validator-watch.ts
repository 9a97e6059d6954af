/** Polls the SDK modules of every chain with endpoints. What they say goes into the status, and nowhere else. */

import type { Clock, Logger } from '@quorumsign/base';
import { isFloor } from '@quorumsign/sign-state';
import type { ChainView, ChainWatch } from '../chain-watch/chain-watch.js';
import { ValidatorReader } from '../cosmos-sdk/validator-reader.js';
import { BEHIND_MAX } from '../status/on-chain.js';
import type { OwnChain } from '../status/own-status.js';
import type { ChainJson } from '../status/status-schema.js';

export const VALIDATOR_LOOK_MS = 2000;
/** Spreads the requests of many chains, which may share one provider of endpoints. */
const READINGS_A_LOOK_MAX = 16;

interface Entry {
  readonly reader: ValidatorReader;
  readonly endpoints: string;
  readAtMs: number;
  logged?: string | undefined;
}

export class ValidatorWatch {
  readonly #watch: Pick<ChainWatch, 'view' | 'request'>;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #logger: Logger;
  #entries = new Map<string, Entry>();

  constructor(watch: Pick<ChainWatch, 'view' | 'request'>, clock: Pick<Clock, 'nowMs'>, logger: Logger) {
    this.#watch = watch;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Reads the chains that are due, and forgets those that are gone. It never rejects. */
  async look(chains: readonly OwnChain[]): Promise<void> {
    const watched = chains.flatMap((chain) => {
      const view = this.#watch.view(chain.chainId);
      if (view === undefined) return [];
      const endpoints = view.endpoints.map(({ name }) => name).join();
      const kept = this.#entries.get(chain.chainId);
      const keys = keysOf(chain);
      // A new endpoint may answer what the old ones refused, so it does not inherit their long wait.
      const stays = kept !== undefined && (kept.endpoints === endpoints || kept.reader.report(keys, view));
      return { view, keys, entry: stays ? kept : this.#newEntry(chain.chainId, endpoints) };
    });
    this.#entries = new Map(watched.map(({ view, entry }) => [view.chainId, entry]));
    const due = watched
      .filter(({ view, keys, entry }) => entry.reader.isDue(keys, view))
      .sort((one, other) => one.entry.readAtMs - other.entry.readAtMs);
    const readings = due.slice(0, READINGS_A_LOOK_MAX).map(async ({ view, keys, entry }) => {
      entry.readAtMs = this.#clock.nowMs();
      const reason = await entry.reader.read(keys, view).catch(String);
      const isFailing = reason !== undefined && entry.reader.report(keys, view) === undefined;
      if (isFailing && reason !== entry.logged)
        this.#logger.info({ chainId: view.chainId, reason }, 'cannot read the Cosmos SDK modules with abci_query');
      entry.logged = isFailing ? reason : undefined;
    });
    await Promise.all(readings);
  }

  report(chain: OwnChain): ChainJson['validator'] {
    const view = this.#watch.view(chain.chainId);
    if (view === undefined || hasOutrunEndpoints(chain.mark, view)) return undefined;
    return this.#entries.get(chain.chainId)?.reader.report(keysOf(chain), view);
  }

  #newEntry(chainId: string, endpoints: string): Entry {
    const reader = new ValidatorReader((method, params) => this.#watch.request(chainId, method, params), this.#clock);
    return { reader, endpoints, readAtMs: Number.MIN_SAFE_INTEGER };
  }
}

/** Whether no endpoint advances, and the cluster has voted beyond them. What they say is then of the past. */
export function hasOutrunEndpoints(mark: OwnChain['mark'], { endpoints }: ChainView): boolean {
  if (mark === undefined || isFloor(mark)) return false;
  return endpoints.every(({ state, height = 0n }) => state !== 'live' && mark.height > height + BEHIND_MAX);
}

function keysOf({ publicKey, rotation }: OwnChain): Uint8Array[] {
  if (rotation === undefined) return publicKey === undefined ? [] : [publicKey];
  return rotation.isSwitched ? [rotation.nextKey, rotation.oldKey] : [rotation.oldKey, rotation.nextKey];
}
