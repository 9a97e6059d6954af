/** What a granted resume makes of a chain's record, for the cosigner that was asked and for those that follow. */

import type { MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { type ChainRecord, FLOORS_MAX } from '../storage/chain-record.js';
import { highestOf } from './agreement.js';
import type { Grant } from './claims.js';
import type { HoldContext } from './context.js';
import { released } from './gate.js';

export interface Resume {
  readonly grant: Grant;
  /** Of the hold that it ends. */
  readonly number: number;
  /** The claim's floor, if a member has a higher typed one. */
  readonly coveredClaim?: MarkRecord | undefined;
  /** The keys to record, if they were replaced on purpose. */
  readonly keys: readonly Uint8Array[] | undefined;
  /** A second signer went on below the floor of the last resume. */
  readonly followsRefuted?: boolean;
  /** When the operator gave it, by this cosigner's clock. Default: now. */
  readonly claimedMs?: number | undefined;
}

/** With a number of its own, no peer can take the resume before it for this one. */
export function needsNumber({ grant, keys, followsRefuted = false }: Omit<Resume, 'number'>): boolean {
  return grant.correctedFloors.length > 0 || keys !== undefined || followsRefuted;
}

export function isRefutedBelowFloor({ provenVote, resumed }: ChainRecord): boolean {
  return provenVote !== undefined && !isAbove(provenVote.message, resumed);
}

/** The resume must cover the second signer's vote, and must not be the one that this vote has refuted. */
export function endsSecondSigner(
  { number, resumed }: Pick<ChainRecord, 'number' | 'resumed'>,
  held: ChainRecord,
): boolean {
  return !isAbove(held.provenVote?.message, resumed) && (number > held.number || isAbove(resumed, held.resumed));
}

export function afterResume(record: ChainRecord, { grant, number, keys = record.keys }: Resume): ChainRecord {
  const { floor, correctedFloors } = grant;
  const kept = (old: MarkRecord | undefined): MarkRecord | undefined =>
    old !== undefined && correctedFloors.includes(old.height) ? undefined : old;
  // A corrected floor that is given again was right after all.
  const earlier = record.correctedFloors.filter(
    (height) => height !== floor?.height && !correctedFloors.includes(height),
  );
  return {
    ...released(record, grant, number),
    resumed: highestOf([kept(record.resumed), floor]),
    fileFloor: kept(record.fileFloor),
    correctedFloors: [...earlier, ...correctedFloors].slice(-FLOORS_MAX),
    isUntried: false,
    keys,
  };
}

export function storeResume({ keeper, readings, signer, deps }: HoldContext, chainId: string, resume: Resume): void {
  const wasHeld = keeper.of(chainId) !== undefined;
  keeper.setFloor(chainId, resume.grant, afterResume(keeper.record(chainId), resume), resume.claimedMs);
  const height = keeper.mark(chainId).mark?.height ?? 0n;
  const seen = readings.heightReadings.of(chainId);
  // A new store would leave out one more height, because it cannot know where the chain is.
  if (seen !== undefined && seen.highest <= height + signer.heights.jump(chainId) && height <= seen.reach)
    signer.heights.confirmed(chainId, height);
  if (wasHeld) deps.emit({ kind: 'event', event: { kind: 'resumed', chainId, height } });
  readings.leftBehind.resumed(chainId);
  readings.review(chainId);
}
