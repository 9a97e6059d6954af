/**
 * How the chain records pass to the next epoch (ADR 35). If a hold keeps the old members from signing,
 * any t closings include it. A new member takes it from there. So does a member that stays, if fewer
 * members can sign from now on.
 */

import { believedWithdrawn } from '../../signing/holds/floors.js';
import { believed } from '../../signing/holds/following.js';
import { highestReachedBy } from '../../signing/holds/highest-of.js';
import { endsSecondSigner } from '../../signing/holds/resuming.js';
import { afterMark, type ChainRecord, NO_RECORD, recordInLife } from '../../signing/storage/chain-record.js';
import type { Beginner } from './carried-lives.js';
import type { VerifiedClosing } from './closings.js';

/** A member may be the only one that knows a chain. A Byzantine one must not fill the others' stores. */
export const LONE_CHAINS_MAX = 16;

export interface RecordCarrying extends Pick<Beginner, 'threshold' | 'margin' | 'isNew' | 'lowersThreshold'> {
  readonly own: ChainRecord | undefined;
  /** In which the member begins. */
  readonly life: number;
  readonly wallMs: number;
}

/** @param known - the chains that this member knows without any closing */
export function chainsToCarry(
  known: readonly string[],
  closings: readonly VerifiedClosing[],
  margin: number,
): Set<string> {
  const named = closings.map(
    ({ marks, lives, records }) => new Set([...marks.keys(), ...(lives?.keys() ?? []), ...(records?.keys() ?? [])]),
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
  const { life, isNew, lowersThreshold } = carrying;
  const own = carrying.own && afterMark(carrying.own);
  if (closings.every(({ records }) => records === undefined)) return own;
  const all = closings.flatMap(({ records }) => records?.get(chainId) ?? []).map((each) => recordInLife(each, life));
  const theirs = agreedRecord(all, carrying);
  if (own === undefined || (isNew && own.number <= theirs.number)) {
    const isListed = isNew && all.some(({ entry }) => entry !== 'gone');
    return { ...theirs, entry: isListed ? 'unknown' : 'gone' };
  }
  if (!lowersThreshold) return own;
  const { hold, number } = theirs.hold !== undefined && theirs.number > own.number ? theirs : own;
  const mine = recordInLife(own, life);
  return { ...mine, hold, number, foreign: mine.foreign ?? theirs.foreign };
}

function agreedRecord(all: readonly ChainRecord[], { threshold, margin, life, wallMs }: RecordCarrying): ChainRecord {
  const free = all.filter(({ hold }) => hold === undefined);
  const ended = believed(free, margin)?.number;
  const resumed = highestReachedBy(
    margin + 1,
    all.map((each) => each.resumed),
  );
  const proofs = all.filter((each) => each.foreign && !endsSecondSigner({ number: ended ?? 0, resumed }, each));
  const { foreign, isEveryKey } = proofs[margin] ?? NO_RECORD;
  const withdrawn = believedWithdrawn(
    all.map((each) => each.withdrawn),
    margin,
  );
  const record = { ...NO_RECORD, life, resumed, foreign, isEveryKey, withdrawn };
  const held = free.length >= threshold ? [] : all.filter(({ hold, number }) => hold && number > (ended ?? 0));
  const [last, sure] = [believed(held, 0), believed(held, margin)];
  if (last === undefined) return ended === undefined ? record : { ...record, hold: undefined, number: ended };
  // The word of too few holds only this member, and only until the next resume.
  const number = Math.max(sure?.number ?? (ended ?? 0) + 1, Math.min(last.number, Math.floor(wallMs)));
  return { ...record, hold: sure?.hold ?? 'standby', number };
}
