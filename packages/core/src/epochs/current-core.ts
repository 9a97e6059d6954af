/**
 * The core of the current epoch, over this cosigner's store. When the next epoch begins here, the
 * epoch and its marks go to disk in one batch. Then a new core replaces the old one.
 *
 * There is no core while the next epoch is on its way to the disk, and in a cosigner that is in no
 * epoch.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { ChangeRecord, Result, StorePosition } from '../gen/cosigner/cosigner.js';
import { CosignerCore } from '../signing/core.js';
import { type Epoch, NO_EPOCH } from '../signing/epoch.js';
import { OwnPosition } from '../signing/fence/own-position.js';
import { type ResetsByChain, resetNumberOf } from '../signing/resets/chain-resets.js';
import { storedRecords } from '../signing/storage/chain-record.js';
import {
  changeRecord,
  epochRecord,
  heightBudgetRecord,
  markRecord,
  peerStoreRecord,
  type RestoredStore,
} from '../signing/storage/records.js';
import { resetsRecords } from '../signing/storage/resets-record.js';
import type { Connection, CoreDeps, KeyShareSet } from '../signing/types.js';
import { atEpoch, atNoEpoch } from './begun-store.js';
import type { NextEpoch } from './ceremony/ceremony-deps.js';
import type { ChainPolicies } from './chain-policies.js';
import type { EpochedOptions, EpochedStatus } from './epoched-types.js';
import type { KeyShareSets } from './key-share-sets.js';
import { noShares } from './no-epoch.js';
import type { PendingRequests } from './pending-requests.js';
import { isEndOf } from './proofs/known-holders.js';
import type { Writes } from './writes.js';

export interface CurrentCoreComponents {
  readonly shareSets: KeyShareSets;
  readonly policies: ChainPolicies;
  readonly writes: Writes;
  readonly requests: PendingRequests;
  readonly connections: ReadonlyMap<string, Connection>;
}

export class CurrentCore {
  readonly #options: EpochedOptions;
  readonly #deps: CoreDeps;
  readonly #components: CurrentCoreComponents;
  readonly #position: OwnPosition;
  readonly #resetsAtStart: ResetsByChain | undefined;
  /** What {@link remember} was told while there was no core, by chain. */
  readonly #remembered = new Map<string, MarkRecord>();
  /** The state that is on disk. While there is a core, the core knows its own part better. */
  #restored: RestoredStore;
  #epoch: Epoch;
  #core: CosignerCore | undefined;
  /** Rises with each core, and when a core is left. */
  #generation = 0;

  /** @throws Error if the store is of an epoch that there are no shares of */
  constructor(options: EpochedOptions, deps: CoreDeps, components: CurrentCoreComponents, restored: RestoredStore) {
    this.#options = options;
    this.#deps = deps;
    this.#components = components;
    this.#position = new OwnPosition(deps);
    this.#restored = restored;
    this.#resetsAtStart = restored.resets;
    this.#epoch = restored.epoch;
    if (this.#epoch.number > 0) {
      if (this.shareSet === undefined) throw new Error(noShares(this.#epoch, options.shareSets));
      this.#core = this.#newCore(this.shareSet, []);
    }
    components.requests.use(this.#core);
  }

  get core(): CosignerCore | undefined {
    return this.#core;
  }

  get epoch(): Epoch {
    return this.#epoch;
  }

  /** When the epoch began here, ms since 1970; 0: not known. */
  get begunMs(): number {
    return this.#restored.begunMs;
  }

  /** A store that `members recover` of release 0.4.0 has written does not say when its epoch began. */
  get pooledRecovery(): EpochedStatus['pooledRecovery'] {
    const { begunMs, lost } = this.#restored;
    return begunMs > 0 && this.shareSet?.recoveredFrom !== undefined ? { gone: lost } : undefined;
  }

  /** The key share set of the current epoch; undefined: this cosigner is in none. */
  get shareSet(): KeyShareSet | undefined {
    return this.#epoch.number === 0 ? undefined : this.#components.shareSets.named(this.#epoch.name);
  }

  /** The whole state of the store, as it is in memory now. */
  get state(): RestoredStore {
    return { ...this.#restored, ...this.#core?.restorable() };
  }

  /** Of the chains that were reset. They change only when an epoch begins. */
  get resets(): ResetsByChain | undefined {
    return this.#restored.resets;
  }

  /** The change for which the epoch is closed; empty: it is open. */
  get closedFor(): string {
    return this.#core?.closedFor ?? this.#restored.closedFor;
  }

  /** Where the store stands, whether it takes part in an epoch or not. */
  get storePosition(): StorePosition {
    return this.#position.now(this.#restored.admission);
  }

  isMember(peer: string): boolean {
    return this.shareSet?.members.some(({ name }) => name === peer) === true;
  }

  connected(connection: Connection): void {
    if (this.isMember(connection.peer)) this.#core?.peerConnected(connection);
  }

  /**
   * As {@link CosignerCore.remember}, for the reset number that the chain had at the start. A later reset number must not be
   * held up by it. Between two epochs, it waits for the next core.
   */
  remember(signed: MarkRecord): boolean {
    const { chainId } = signed;
    if (resetNumberOf(this, chainId) !== resetNumberOf({ resets: this.#resetsAtStart }, chainId)) return true;
    if (this.#core !== undefined) return this.#core.remember(signed);
    this.#remembered.set(chainId, signed);
    return true;
  }

  /**
   * The next epoch begins. The old core is gone at once.
   *
   * @param durable - called when that is on disk
   */
  begin(next: NextEpoch, durable: () => void): void {
    const { shareSet, record, marks, results } = next;
    const before = this.#core;
    this.#restored = atEpoch(next, { name: this.#options.name, wallMs: this.#deps.wallMs() }, this.state);
    this.#leave();
    const { peerStores, heights, begunMs, chainRecords, wasRecovered } = this.#restored;
    const records = [
      changeRecord(record),
      epochRecord(shareSet.epoch, begunMs, wasRecovered),
      ...resetsRecords(next.resets),
      ...marks.map(markRecord),
      ...storedRecords(chainRecords),
      ...[...peerStores].map(([peer, store]) => peerStoreRecord(peer, store)),
      ...[...heights].map(([chainId, budget]) => heightBudgetRecord(chainId, budget)),
    ];
    this.#components.writes.write(records, () => {
      this.#enter(results, before);
      durable();
    });
  }

  /**
   * This cosigner is in no epoch from now on. A later change can take it in again, with the same
   * store.
   *
   * @param durable - called when that is on disk
   */
  end(changes: ChangeRecord, durable: () => void): void {
    this.#restored = atNoEpoch(changes, this.state);
    this.#leave();
    this.#components.writes.write([changeRecord(changes), epochRecord(NO_EPOCH)], () => {
      this.#epoch = this.#restored.epoch;
      durable();
    });
  }

  #leave(): void {
    this.#core?.abandon();
    this.#core = undefined;
    this.#generation++;
    this.#components.requests.use(undefined);
  }

  /** The epoch of the store is on disk. Its core begins, and meets the peers that are there too. */
  #enter(results: readonly Result[], before: CosignerCore | undefined): void {
    const { policies, requests, connections } = this.#components;
    this.#epoch = this.#restored.epoch;
    const { shareSet } = this;
    if (shareSet === undefined) throw new Error(noShares(this.#epoch, []));
    this.#core = this.#newCore(shareSet, results);
    if (before !== undefined) this.#core.inherit(before);
    for (const chain of policies.chainsOf(shareSet)) this.#core.setChain(chain, policies.floor(chain.chainId));
    if (policies.listed !== undefined) this.#core.setListed(policies.listed);
    for (const signed of this.#remembered.values()) this.remember(signed);
    this.#remembered.clear();
    for (const connection of connections.values()) this.connected(connection);
    requests.use(this.#core);
  }

  #newCore(shareSet: KeyShareSet, results: readonly Result[]): CosignerCore {
    const { cluster: _, shareSets: __, policies: ___, ...options } = this.#options;
    const { policies, writes, shareSets } = this.#components;
    const { members, threshold, epoch } = shareSet;
    const generation = ++this.#generation;
    const emit: CoreDeps['emit'] = (effect) => {
      if (effect.kind !== 'persist') this.#deps.emit(effect);
      // The records that a core of an earlier epoch still writes would count for the next one.
      else if (this.#generation === generation)
        writes.write(effect.records, () => {
          if (this.#core === core) core.persisted(effect.ticket);
        });
    };
    const core = new CosignerCore(
      {
        ...options,
        epoch,
        members,
        threshold,
        chains: policies.chainsOf(shareSet),
        // A chain may have been added since.
        isValidEnd: (end) => isEndOf(shareSets.named(epoch.name), end, this.#deps),
      },
      { ...this.#deps, emit },
      this.#restored,
      results,
    );
    return core;
  }
}
