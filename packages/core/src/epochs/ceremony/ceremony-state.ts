/** The state that the roles of a ceremony share about the one change that is under way. */

import type { Problem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import type { CeremonyState, EpochMember, KnownChange, StorePosition } from '../../gen/cosigner/cosigner.js';
import { badInput } from '../../signing/errors.js';
import { areOfOneHistory, judgePosition } from '../../signing/fence/fence-rule.js';
import type { NamedChange } from '../planning/epoch-change.js';
import type { Agreements } from '../proofs/agreements.js';
import type { Closings } from '../proofs/closings.js';
import type { KnownHolders } from '../proofs/known-holders.js';
import type { Present } from './ceremony-rules.js';

export interface CeremonyContext {
  readonly named: NamedChange;
  readonly peers: PeerStates;
  readonly holders: KnownHolders;
  readonly agreements: Agreements;
  readonly closings: Closings;
  /** As it was written last. */
  record(): KnownChange;
  /** As it is on disk. */
  durable(): KnownChange;
  /** @param durable - called when it is on disk, before the others hear of it */
  write(record: KnownChange, durable?: () => void): void;
  /** This cosigner is in the next epoch. */
  isBegun(): boolean;
  /** This cosigner has agreed to end the old epoch with this change. That is on disk. */
  hasAgreed(): boolean;
  /** It agrees, unless it has agreed with another change. */
  agree(): void;
  /** The others should hear of a new state. */
  changed(): void;
}

/** The new members that are connected and take part, and how many of them hold their shares. */
export function presentOf({ named, peers, holders, record }: CeremonyContext, self: string): Present {
  const isHere = ({ name }: EpochMember) => (name === self ? record().authorised : peers.of(name)?.takesPart === true);
  const here = named.change.members.filter(isHere).map(({ identifier }) => identifier);
  const holding = holders.countOf(here);
  return { holding, hasWaiters: holding < here.length };
}

/**
 * The states that the others have reported of themselves, each on its own connection. Only reports
 * from a store that was never put back count: a cosigner on an older disk has forgotten what it
 * promised.
 */
export class PeerStates {
  /** The last report on the current connection. */
  readonly #states = new Map<string, CeremonyState>();
  readonly #stores = new Map<string, StorePosition>();
  /** Peers that have, or had, shares of the next epoch. */
  readonly #holders = new Set<string>();
  readonly #begun = new Set<string>();
  /** Why the last invalid message on the current connection was refused. */
  readonly #refusals = new Map<string, string>();

  /**
   * @param remembered - what the fence of this cosigner's epoch remembers of the peer's store
   * @throws Problem `STATE_REFUSED`
   */
  heard(peer: string, state: CeremonyState, remembered: StorePosition | undefined): void {
    const { position } = state;
    if (position === undefined) throw refused('expected the position of its store, found none');
    const refusal = judgePosition(undefined, position);
    if (refusal !== undefined) throw refused(refusal);
    const before = this.#stores.get(peer);
    const isOther = before !== undefined && !equalBytes(before.store, position.store);
    // A newcomer may get a new store as long as it has no shares.
    for (const known of [remembered, isOther && !this.#holders.has(peer) ? undefined : before]) {
      if (known !== undefined && !areOfOneHistory(known, position))
        throw refused('its store is another one, or older than it was');
    }
    // A frame may be overtaken by a later one.
    if (before !== undefined && !isOther && position.batches < before.batches) return;
    this.#stores.set(peer, position);
    this.#states.set(peer, state);
    if (state.holds !== undefined || state.begun) this.#holders.add(peer);
    if (state.begun) this.#begun.add(peer);
  }

  disconnected(peer: string): void {
    this.#states.delete(peer);
    this.#refusals.delete(peer);
  }

  /** Remembers a reason for the operator. No rule depends on it. */
  refuse(peer: string, reason: string): void {
    this.#refusals.set(peer, reason);
  }

  refusalOf(peer: string): string | undefined {
    return this.#refusals.get(peer);
  }

  of(peer: string): CeremonyState | undefined {
    return this.#states.get(peer);
  }

  /** Peers that were ever heard to be in the next epoch. */
  get begun(): ReadonlySet<string> {
    return this.#begun;
  }

  get stores(): ReadonlyMap<string, StorePosition> {
    return this.#stores;
  }
}

function refused(problem: string): Problem {
  return badInput('STATE_REFUSED', problem);
}
