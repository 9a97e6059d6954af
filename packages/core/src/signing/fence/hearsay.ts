/**
 * Positions of a third store that peers have passed on. The one peer that knows of a vote may
 * be away when the other signer comes back on an older disk. Then anybody whom it has told can show
 * that cosigner its own words.
 *
 * Only the owner of a store can check a proof. So hearsay never makes this cosigner refuse a peer.
 * Each witness has its own place, so a liar cannot push a true position out.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { StorePosition } from '../../gen/cosigner/cosigner.js';
import type { HeardStores } from '../storage/records.js';
import { isWellFormedPosition } from './fence-rule.js';

/**
 * Whether a position that was passed on may show more than this cosigner knows itself.
 *
 * @param isConnected - the owner is connected, and so reports its running process itself
 */
export function saysMore(known: StorePosition, heard: StorePosition, isConnected: boolean): boolean {
  if (!isWellFormedPosition(heard) || !equalBytes(known.store, heard.store)) return false;
  if (!equalBytes(known.boot, heard.boot)) return heard.batches > known.recovered;
  return !isConnected && heard.batches > known.batches;
}

export class Hearsay {
  readonly #all: Map<string, Map<string, StorePosition>>;

  constructor(restored: HeardStores | undefined) {
    this.#all = new Map([...(restored ?? [])].map(([owner, heard]) => [owner, new Map(heard)]));
  }

  get all(): HeardStores {
    return this.#all;
  }

  of(owner: string): ReadonlyMap<string, StorePosition> | undefined {
    return this.#all.get(owner);
  }

  /** @returns whether it is more than this witness has said before */
  add(owner: string, witness: string, position: StorePosition): boolean {
    const heard = this.#all.get(owner) ?? new Map<string, StorePosition>();
    if (position.batches <= (heard.get(witness)?.batches ?? -1n)) return false;
    this.#all.set(owner, heard.set(witness, position));
    return true;
  }
}
