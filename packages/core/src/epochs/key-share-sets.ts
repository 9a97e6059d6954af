/**
 * The key share sets of this cosigner: of the current epoch, of the next one before it begins, and
 * of the one before while others still need its deals.
 */

import type { EpochChange } from '../gen/cosigner/cosigner.js';
import type { Epoch } from '../signing/epoch.js';
import type { RestoredStore } from '../signing/storage/records.js';
import type { KeyShareSet, SharedChain } from '../signing/types.js';
import { byChainId, epochOf, nameChange } from './planning/epoch-change.js';
import { chainsPassedOn } from './proofs/passed-on.js';

/** @param chainIds - those whose keys were passed on. @param inUse - the epochs that are left */
type Forgotten = (epoch: Epoch, chainIds: readonly string[], inUse: readonly Epoch[]) => void;

/** A list of chains never changes. Each status looks every chain up in it. */
const INDEXES = new WeakMap<KeyShareSet['chains'], ReadonlyMap<string, SharedChain>>();

/** The key with this id, and its share. */
export function keyIn({ chains }: KeyShareSet, keyId: string): SharedChain | undefined {
  const index = INDEXES.get(chains) ?? byChainId(chains);
  INDEXES.set(chains, index);
  return index.get(keyId);
}

export class KeyShareSets {
  readonly #byName = new Map<string, KeyShareSet>();
  readonly #forgotten: Forgotten;

  /** @param forgotten - called for each epoch whose shares are to be destroyed */
  constructor(shareSets: readonly KeyShareSet[], forgotten: Forgotten) {
    for (const shareSet of shareSets) this.keep(shareSet);
    this.#forgotten = forgotten;
  }

  named(epochName: string): KeyShareSet | undefined {
    return this.#byName.get(epochName);
  }

  keep(shareSet: KeyShareSet): void {
    this.#byName.set(shareSet.epoch.name, shareSet);
  }

  /** @param change - the latest one that has ended an epoch here; undefined: none is known */
  forget(isOver: (epoch: Epoch) => boolean, change?: EpochChange): void {
    for (const shareSet of [...this.#byName.values()]) {
      const { epoch, chains } = shareSet;
      if (!isOver(epoch)) continue;
      for (const { share } of chains) share.destroy();
      this.#byName.delete(epoch.name);
      const inUse = [...this.#byName.values()].map((each) => each.epoch);
      this.#forgotten(epoch, chainsPassedOn(shareSet, change), inUse);
    }
  }
}

/**
 * Finds shares that a crash kept from being destroyed. Their epoch is over, and nothing is dealt
 * from it. Shares of a later epoch stay: a store that was put back to an older state does not know
 * of it.
 */
export function isOrphaned(
  { epoch, changes: { changes, left, start } }: RestoredStore,
  sha256: (bytes: Uint8Array) => Uint8Array,
): (of: Epoch) => boolean {
  // The operators have recovered this epoch, and may have chosen the wrong one. The next change
  // destroys the other shares.
  if (epoch.name !== '' && start === undefined) return () => false;
  const needed = new Set([epoch.name]);
  for (const { change } of changes) {
    if (change === undefined) continue;
    needed.add(change.from.toHex());
    needed.add(epochOf(change, nameChange(change, sha256).id).name);
  }
  return ({ number, name }) => number <= Math.max(left, epoch.number) && !(needed.has(name) && number > left);
}
