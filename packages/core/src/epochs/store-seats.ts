/**
 * A connection belongs to a member's store, not to its name. This file judges the claims in
 * the hellos of peers. It also ends a cosigner whose place another store has taken.
 *
 * A claim is only the sender's word. It decides who is connected. The fence decides who takes part.
 */

import { isProblem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import { StoreClaim, type StorePosition } from '../gen/cosigner/cosigner.js';
import { believedTogether } from '../signing/fence/fence-rule.js';
import { safetyMargin } from '../signing/safety-margin.js';
import { decodeFromPeer } from '../signing/wire/peer-decoding.js';
import type { EpochedStatus } from './epoched-types.js';
import { isRenewed } from './planning/epoch-change.js';

/** Of the members that an old machine knows, few may be left. After this time, fewer are believed. */
export const ALONE_MS = 10_000;

/** See `Standing` of @quorumsign/net/peer, which has the same values. */
export type Standing = 'rightful' | 'unknown' | 'other' | 'superseded';

type SeatStatus = Pick<EpochedStatus, 'epoch' | 'members' | 'threshold' | 'connected' | 'change' | 'isClosed'>;

export function claimOf({ epoch, position }: Pick<EpochedStatus, 'epoch' | 'position'>): Uint8Array {
  return StoreClaim.encode({
    store: position.store,
    epoch: epoch.number,
    epochName: Uint8Array.fromHex(epoch.name),
  }).finish();
}

/** @param known - what the fence remembers of the peer's store in this epoch */
export function judgeClaim(
  { peer, claim }: { readonly peer: string; readonly claim: Uint8Array },
  known: StorePosition | undefined,
  { epoch, threshold, connected, change, isClosed }: SeatStatus,
): Standing {
  const read = readClaim(claim);
  if (read === undefined) return 'unknown';
  const isKnown = known !== undefined && equalBytes(known.store, read.store);
  const isRenewing = change !== undefined && isRenewed(change.content, peer);
  // The operator has approved a new store for this member, and it is still in no epoch.
  if (isRenewing && !change.withdrawn && change.epoch > epoch.number)
    return read.epoch === 0 || read.epoch === change.epoch ? 'rightful' : 'unknown';
  if (isKnown) return 'rightful';
  if (known === undefined)
    return read.epoch === epoch.number && read.epochName.toHex() === epoch.name ? 'rightful' : 'unknown';
  // This cosigner may be the one that was left behind. It is not while its epoch can sign.
  const signs = !isClosed && connected.length + 1 >= threshold;
  // During its change, the old store learns the end of it, and destroys its shares.
  const isOld = read.epoch > 0 && read.epoch < epoch.number && !(isRenewing && change.epoch === epoch.number);
  return signs && isOld ? 'superseded' : 'other';
}

/** The members that have refused this cosigner, because they know a later store of it. */
export class Refusals {
  readonly #by = new Set<string>();
  #sinceMs: number | undefined;
  #lastMs = Number.NEGATIVE_INFINITY;

  /** @returns why this cosigner has to end; undefined: too few have said so */
  heard(peer: string, { members, threshold, connected }: SeatStatus, nowMs: number): string | undefined {
    if (!members.some(({ name }) => name === peer)) return undefined;
    for (const name of connected) this.#by.delete(name);
    const hasQuorum = connected.length + 1 >= threshold;
    // An old machine is refused at every dial. Refusals that are far apart do not add up.
    if (hasQuorum || nowMs - this.#lastMs > 2 * ALONE_MS) {
      this.#by.clear();
      this.#sinceMs = undefined;
    }
    this.#lastMs = nowMs;
    if (hasQuorum) return undefined;
    this.#by.add(peer);
    this.#sinceMs ??= nowMs;
    const isLong = nowMs - this.#sinceMs >= ALONE_MS;
    const needed = isLong ? safetyMargin(threshold, members.length) + 1 : believedTogether(members.length, threshold);
    return this.#by.size < needed ? undefined : [...this.#by].sort().join(' and ');
  }
}

/** For the operator. Renewing is no remedy here: the member has its new store already. */
export function supersededMessage(name: string, witnesses: string): string {
  return (
    `FENCED: ${name} has got a new store in a later epoch, as ${witnesses} can tell. This is its old machine, and it signs nothing any more. ` +
    `Keep it from starting again. Delete this home once the new ${name} has every key that quorumsign keys show names here`
  );
}

/** @returns undefined for a claim that cannot be read, such as one of a newer release */
function readClaim(claim: Uint8Array): StoreClaim | undefined {
  try {
    const read = decodeFromPeer(StoreClaim, claim);
    return read.store.length === 0 ? undefined : read;
  } catch (error) {
    if (isProblem(error, 'peer-input')) return undefined;
    throw error;
  }
}
