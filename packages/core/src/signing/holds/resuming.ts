/** What a granted resume makes of a chain's record, for the cosigner that was asked and for those that follow. */

import type { MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { type ChainRecord, FLOORS_MAX } from '../storage/chain-record.js';
import type { Grant } from './claims.js';
import type { HoldContext } from './context.js';
import { released } from './gate.js';
import { highestOf } from './highest-of.js';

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
  return grant.withdrawn.length > 0 || keys !== undefined || followsRefuted;
}

export function isRefutedBelowFloor({ foreign, resumed }: ChainRecord): boolean {
  return foreign !== undefined && !isAbove(foreign.message, resumed);
}

/** The resume must cover the second signer's vote, and must not be the one that this vote has refuted. */
export function endsSecondSigner(
  { number, resumed }: Pick<ChainRecord, 'number' | 'resumed'>,
  held: ChainRecord,
): boolean {
  return !isAbove(held.foreign?.message, resumed) && (number > held.number || isAbove(resumed, held.resumed));
}

export function afterResume(record: ChainRecord, { grant, number, keys = record.keys }: Resume): ChainRecord {
  const { floor, withdrawn } = grant;
  const kept = (old: MarkRecord | undefined): MarkRecord | undefined =>
    old !== undefined && withdrawn.includes(old.height) ? undefined : old;
  // A corrected floor that is given again was right after all.
  const earlier = record.withdrawn.filter((height) => height !== floor?.height && !withdrawn.includes(height));
  return {
    ...released(record, grant, number),
    resumed: highestOf([kept(record.resumed), floor]),
    fileFloor: kept(record.fileFloor),
    withdrawn: [...earlier, ...withdrawn].slice(-FLOORS_MAX),
    isUntried: false,
    keys,
  };
}

export function storeResume({ keeper, sight, signer, deps }: HoldContext, chainId: string, resume: Resume): void {
  const wasHeld = keeper.of(chainId) !== undefined;
  keeper.setFloor(chainId, resume.grant, afterResume(keeper.record(chainId), resume), resume.claimedMs);
  const height = keeper.mark(chainId).mark?.height ?? 0n;
  const seen = sight.witnesses.of(chainId);
  // A new store would leave out one more height, because it cannot know where the chain is.
  if (seen !== undefined && seen.highest <= height + signer.heights.jump(chainId) && height <= seen.reach)
    signer.heights.confirmed(chainId, height);
  if (wasHeld) deps.emit({ kind: 'event', event: { kind: 'resumed', chainId, height } });
  sight.leftBehind.resumed(chainId);
  sight.review(chainId);
}
