/**
 * The rollback fence (`core/src/signing/README.md`) as pure rules. They judge what a peer reports
 * about its own store, and what a peer remembers of this cosigner's store.
 *
 * The number of synced batches in a store never falls. If a cosigner comes back with fewer batches
 * than it reported before, its disk was put back to an older state. It has then forgotten what it
 * signed since.
 */

import { equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import { Admission, type StorePosition } from '../../gen/cosigner/cosigner.js';
import { safetyMargin } from '../safety-margin.js';

/**
 * If liars are tolerated, nobody believes a mark that is this many heights above everything else
 * that is known. The chain would need too long to get there.
 */
export const BELIEVED_AHEAD_MAX = 10_000n;
const ID_BYTES = 16;
const PROOF_BYTES = 32;

/**
 * Judges the first position that a peer reports on a connection.
 *
 * A member of an epoch has one store, for good. If that is lost or put back, the member is replaced
 * by a change of epoch.
 *
 * @param known - what is remembered of the peer's store
 * @param takesPart - this cosigner takes part itself. So it has heard every store that is the first
 *   one of its cosigner
 * @returns why the peer is refused; undefined: it is not
 */
export function judgePosition(
  known: StorePosition | undefined,
  reported: StorePosition,
  takesPart = false,
): string | undefined {
  if (!isWellFormedPosition(reported)) return 'its store position is malformed';
  if (reported.admission === Admission.REFUSED) return 'it reports that its store was refused';
  if (known === undefined)
    return takesPart && reported.admission !== Admission.ADMITTED
      ? 'its store was made after others took part'
      : undefined;
  if (!equalBytes(known.store, reported.store)) return `its store changed from ${nameOf(known)} to ${nameOf(reported)}`;
  // While a process runs, its number only rises. A new process must have found at its start at
  // least as many batches as were reported before.
  const found = equalBytes(known.boot, reported.boot) ? reported.batches : reported.recovered;
  if (found >= known.batches) return undefined;
  return `its store ${nameOf(reported)} is older than it was: it had written batch ${known.batches}, and now ends at ${found}`;
}

/** Handles a later position on the same connection. @returns what to remember from now on */
export function followPosition(known: StorePosition, reported: StorePosition): StorePosition {
  const isSame = equalBytes(known.store, reported.store) && equalBytes(known.boot, reported.boot);
  return isSame && isWellFormedPosition(reported) && reported.batches >= known.batches ? reported : known;
}

/** This cosigner's store. */
export interface OwnPosition {
  readonly store: Uint8Array;
  readonly boot: Uint8Array;
  readonly recovered: bigint;
  readonly batches: bigint;
}

/**
 * A peer's memory contradicts this cosigner's store. `proven`: the peer shows a position that only
 * this cosigner can have reported.
 */
export interface RollbackReport {
  readonly reason: string;
  readonly proven: boolean;
}

/**
 * Decides whether a new store may take part. This cosigner must have heard from all others
 * that it waits for. Each of them must have a new store too, or remember exactly this one.
 *
 * A peer may remember another store, or may have taken part before this store was made. Either
 * proves that this disk was emptied.
 *
 * @param awaited - names of the cosigners that it waits for
 */
export function judgeNewStore(
  own: Uint8Array,
  heard: ReadonlyMap<string, Heard>,
  awaited: readonly string[],
): NewStoreVerdict {
  for (const [peer, { admission, position }] of heard) {
    if (position !== undefined && !equalBytes(position.store, own))
      return {
        kind: 'not-first',
        reason: `${peer} remembers another store of this cosigner, so this one is not its first`,
      };
    if (position === undefined && admission === Admission.ADMITTED)
      return {
        kind: 'not-first',
        reason: `${peer} took part before this store was made, so this one is not its first`,
      };
  }
  // Here, every peer that takes part remembers exactly this store. The others do not take part, and
  // remember no other store.
  return { kind: unheardOf(heard, awaited).length === 0 ? 'takes-part' : 'waits' };
}

/** Of the awaited ones, those that were not heard, or whose stores were refused. */
export function unheardOf(heard: ReadonlyMap<string, Heard>, awaited: readonly string[]): string[] {
  return awaited.filter((name) => (heard.get(name)?.admission ?? Admission.REFUSED) === Admission.REFUSED);
}

/**
 * A peer's report at the start of a connection: whether it takes part itself, what it remembers
 * of this cosigner's store, and its own marks.
 */
export interface Heard {
  readonly admission: Admission;
  readonly position: StorePosition | undefined;
  readonly marks: readonly MarkRecord[];
}

export type NewStoreVerdict =
  { readonly kind: 'takes-part' | 'waits' } | { readonly kind: 'not-first'; readonly reason: string };

/**
 * Compares this cosigner's store with what a peer remembers of it.
 *
 * @param isOwnProof - whether this cosigner itself made the proof in a position
 * @returns undefined if nothing contradicts the store
 */
export function judgeRemembered(
  own: OwnPosition,
  position: StorePosition | undefined,
  isOwnProof: (position: StorePosition) => boolean,
): RollbackReport | undefined {
  if (position === undefined || !equalBytes(position.store, own.store)) return undefined;
  const found = equalBytes(position.boot, own.boot) ? own.batches : own.recovered;
  if (position.batches <= found) return undefined;
  return {
    reason: `this store is older than it was: it had written batch ${position.batches}, and now ends at ${found}`,
    proven: isOwnProof(position),
  };
}

/**
 * How many members together are believed without a proof: more than can lie while the safety margin
 * holds. The greater of n − t + 1 and 2t − n.
 */
export function believedTogether(members: number, threshold: number): number {
  return Math.max(members + 1 - threshold, safetyMargin(threshold, members) + 1);
}

/**
 * Whether two positions can come from one store that was never put back to an older state. The
 * number of batches never falls. So either one process has reported both, or the process that came
 * later found all batches of the earlier position.
 */
export function areOfOneHistory(a: StorePosition, b: StorePosition): boolean {
  if (!equalBytes(a.store, b.store)) return false;
  return equalBytes(a.boot, b.boot) || a.recovered >= b.batches || b.recovered >= a.batches;
}

/** Whether a position has the right form. It goes to disk, so a peer must not choose its length. */
export function isWellFormedPosition({ store, boot, proof, recovered, batches }: StorePosition): boolean {
  const fits = store.length === ID_BYTES && boot.length === ID_BYTES && proof.length === PROOF_BYTES;
  return fits && recovered <= batches;
}

function nameOf({ store }: StorePosition): string {
  return store.toHex().slice(0, 8);
}
