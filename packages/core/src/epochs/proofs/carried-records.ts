/**
 * How the chain records pass to the next epoch. If a hold keeps the old members from signing,
 * any t closings include it. A new member takes it from there. So does a member that stays, if fewer
 * members can sign from now on.
 */

import { highestReachedBy, lastEnded, openHold } from '../../signing/holds/agreement.js';
import { believedCorrected } from '../../signing/holds/floors.js';
import { endsSecondSigner } from '../../signing/holds/resuming.js';
import { afterMark, type ChainRecord, NO_RECORD, recordUnder } from '../../signing/storage/chain-record.js';
import type { Beginner } from './carried-resets.js';
import type { VerifiedClosing } from './closings.js';

/** A member may be the only one that knows a chain. A Byzantine one must not fill the others' stores. */
export const LONE_CHAINS_MAX = 16;

export interface RecordCarrying extends Pick<Beginner, 'threshold' | 'margin' | 'isNew' | 'lowersThreshold'> {
  readonly own: ChainRecord | undefined;
  /** In which the member begins. */
  readonly resetNumber: number;
  readonly wallMs: number;
}

/** @param known - the chains that this member knows without any closing */
export function chainsToCarry(
  known: readonly string[],
  closings: readonly VerifiedClosing[],
  margin: number,
): Set<string> {
  const named = closings.map(
    ({ marks, resets, records }) => new Set([...marks.keys(), ...(resets?.keys() ?? []), ...(records?.keys() ?? [])]),
  );
  const shared = named.flatMap((ids) => [...ids].filter((id) => named.filter((each) => each.has(id)).length > margin));
  const sure = new Set([...known, ...shared]);
  const lone = named.flatMap((ids) => [...ids].filter((id) => !sure.has(id)).slice(0, LONE_CHAINS_MAX));
  return new Set([...sure, ...lone]);
}

/**
 * @returns undefined if this member has no record, and all closings are stored ones of release 0.2.0,
 *   which have none either. The record is then derived as at an upgrade
 */
export function recordToBegin(
  chainId: string,
  closings: readonly VerifiedClosing[],
  carrying: RecordCarrying,
): ChainRecord | undefined {
  const { resetNumber, isNew, lowersThreshold } = carrying;
  const own = carrying.own && afterMark(carrying.own);
  if (closings.every(({ records }) => records === undefined)) return own;
  const all = closings
    .flatMap(({ records }) => records?.get(chainId) ?? [])
    .map((each) => recordUnder(each, resetNumber));
  const theirs = agreedRecord(all, carrying);
  if (own === undefined || (isNew && own.number <= theirs.number)) {
    const isListed = isNew && all.some(({ entry }) => entry !== 'gone');
    return { ...theirs, entry: isListed ? 'unknown' : 'gone' };
  }
  if (!lowersThreshold) return own;
  const { hold, number } = theirs.hold !== undefined && theirs.number > own.number ? theirs : own;
  const mine = recordUnder(own, resetNumber);
  return { ...mine, hold, number, provenVote: mine.provenVote ?? theirs.provenVote };
}

function agreedRecord(
  all: readonly ChainRecord[],
  { threshold, margin, resetNumber, wallMs }: RecordCarrying,
): ChainRecord {
  const ended = lastEnded(all, margin);
  const resumed = highestReachedBy(
    margin + 1,
    all.map((each) => each.resumed),
  );
  const proofs = all.filter((each) => each.provenVote && !endsSecondSigner({ number: ended ?? 0, resumed }, each));
  const { provenVote, isEveryKey } = proofs[margin] ?? NO_RECORD;
  const correctedFloors = believedCorrected(
    all.map((each) => each.correctedFloors),
    margin,
  );
  const record = { ...NO_RECORD, resetNumber, resumed, provenVote, isEveryKey, correctedFloors };
  const isSigned = all.filter(({ hold }) => hold === undefined).length >= threshold;
  const open = isSigned ? undefined : openHold(all, margin, wallMs);
  if (open === undefined) return ended === undefined ? record : { ...record, hold: undefined, number: ended };
  // The word of too few holds only this member, and only until the next resume.
  return { ...record, hold: open.sure?.hold ?? 'standby', number: open.number };
}
