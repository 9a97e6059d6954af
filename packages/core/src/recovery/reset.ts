/**
 * Plans a `state reset`: a chain has begun again under the same id, so the store goes on to the
 * next reset number of that chain. The plan is one batch for the existing store. Everything else
 * in the store stays, and so does the mark of the reset number that it leaves.
 *
 * The command may be repeated, after a kill or by a script. The operator names the reset number to go to,
 * so a store that is there already stays in it.
 */

import { isProblem } from '@quorumsign/base';
import { floorMark, isFloor, type MarkRecord, type ParsedSignBytes, tryParseSignBytes } from '@quorumsign/sign-state';
import { ClosingContent } from '../gen/cosigner/cosigner.js';
import type { GateRefusal } from '../signing/holds/claims.js';
import { askGate } from '../signing/holds/gate.js';
import { highest } from '../signing/is-above.js';
import { loggedIn } from '../signing/replication/entry-data.js';
import { isNear, marksByResetNumber, NEVER_RESET, othersOf, RESET_NUMBER_MAX } from '../signing/resets/chain-resets.js';
import { bareUnless, readClosedResets } from '../signing/resets/closed-resets.js';
import { afterMark, storedRecord } from '../signing/storage/chain-record.js';
import { heightBudgetRecord, markRecord, type RestoredStore } from '../signing/storage/records.js';
import { resetsRecord } from '../signing/storage/resets-record.js';
import type { CoreRecord } from '../signing/types.js';
import { decodeFromPeer } from '../signing/wire/peer-decoding.js';
import { type LastKnown, type ResetEvidence, voteSinceReset } from './reset-evidence.js';
import { recordAtReset } from './reset-record.js';

/** What the operator says. */
export interface ResetClaim {
  readonly chainId: string;
  /** Nothing up to this height is signed under the new reset number. 0 takes a mistyped floor back. */
  readonly floor: bigint | undefined;
  /** The floor of the configuration. It is of the old reset number. */
  readonly configuredFloor?: bigint | undefined;
  /** The reset number to go to. */
  readonly resetNumber: number;
  /** The chain's entry has `standBy`. */
  readonly standBy?: boolean | undefined;
  /** The floor once more, if it is right although the endpoints are far below it. */
  readonly accepts?: bigint | undefined;
  /** The height that a refusal has named: the votes up to it are of a chain that has ended. */
  readonly forgets?: bigint | undefined;
  /** Wall clock, ms since 1970. */
  readonly nowMs: number;
}

export interface ResetPlan {
  readonly kind: 'plan';
  /** To be appended as one batch. */
  readonly records: readonly CoreRecord[];
  /** The store's reset number before, and afterwards. They may be the same. */
  readonly from: number;
  readonly resetNumber: number;
  /** When the chain was last reset here, ms since 1970; 0: never. */
  readonly earlierMs: number;
  /** The highest height that was signed under the old reset number, as far as this store knows. */
  readonly forgets: bigint | undefined;
  /** The mark with which the store goes on. */
  readonly mark: MarkRecord | undefined;
  /** The chain may have been signed under that reset number. */
  readonly isUsed?: boolean;
}

export type ResetRefusal =
  /** The store may have dropped the mark of that reset number. */
  | { readonly code: 'TOO_FAR'; readonly from: number; readonly resetNumber: number }
  /** The chain was signed under the current reset number, so the reset to it was no lone mistake. */
  | { readonly code: 'SIGNED_SINCE'; readonly from: number; readonly resetNumber: number; readonly height: bigint }
  /** The chain makes blocks, and has a vote at `shown`. The store would forget those up to `height`. */
  | { readonly code: 'CHAIN_GOES_ON'; readonly from: number; readonly shown: bigint; readonly height: bigint }
  /**
   * A recovery or a resume has set the mark, so the key may have voted up to `height`. Another reset
   * number does not prove that the chain has begun again, so those votes must not be forgotten.
   */
  | { readonly code: 'HIDDEN_VOTES'; readonly from: number; readonly height: bigint }
  | { readonly code: 'FLOOR_REFUSED'; readonly refusal: GateRefusal };

export type ResetVerdict = ResetPlan | { readonly kind: 'refused'; readonly refusal: ResetRefusal };

export function planReset(known: RestoredStore, claim: ResetClaim, shown?: ResetEvidence): ResetVerdict {
  const { chainId, resetNumber, configuredFloor = 0n, nowMs } = claim;
  const before = known.resets?.get(chainId) ?? NEVER_RESET;
  const from = before.resetNumber;
  const marks = marksByResetNumber(known, chainId);
  const own = marks.get(from);
  // This floor hides no vote of its own reset number. So a repeated command may correct a typing mistake in it.
  const isOwnFloor = own !== undefined && isFloor(own) && own.height === before.floor;
  if (isOwnFloor) marks.delete(from);
  // A command without a floor corrects nothing.
  const floor = claim.floor ?? (isOwnFloor && resetNumber === from ? before.floor : 0n);
  const logged = loggedVotes(known, chainId);
  const signed = highest([own === undefined || isFloor(own) ? undefined : own, ...logged])?.height;
  if (!isNear(from, resetNumber) || resetNumber > RESET_NUMBER_MAX)
    return refused({ code: 'TOO_FAR', from, resetNumber });
  if (resetNumber < from && signed !== undefined)
    return refused({ code: 'SIGNED_SINCE', from, resetNumber, height: signed });

  const kept = marks.get(resetNumber) ?? inClosings(known, chainId, resetNumber);
  const last = resetNumber === from ? undefined : lastKnown(marks.get(from), logged);
  const atStake = last?.height === claim.forgets ? undefined : last;
  const isHiding = atStake !== undefined && logged.length === 0 && mayHideVotes(known, claim, from);
  if (isHiding && floor < atStake.height) return refused({ code: 'HIDDEN_VOTES', from, height: atStake.height });
  // A reset claims that the chain which runs has no vote above the floor.
  // So does a correction, because the last reset may have passed only by its floor.
  const lowered = isOwnFloor && resetNumber >= from && floor < own.height ? lastKnown(own, []) : undefined;
  const dropped = (resetNumber > from ? last : undefined) ?? lowered;
  const isOverruled = dropped?.height === claim.forgets;
  const vote = shown && dropped && !isOverruled ? voteSinceReset(shown, dropped) : undefined;
  const verdict = askGate(
    {
      chainId,
      by: 'operator',
      floor: floor === 0n ? undefined : floorMark(floor, chainId, nowMs),
      accepts: claim.accepts,
    },
    { own: { mark: kept }, signed: vote, chain: claim.floor === undefined ? undefined : shown },
  );
  if (verdict.kind === 'refused') {
    const { refusal } = verdict;
    return refusal.code === 'SIGNED_ABOVE'
      ? refused({ code: 'CHAIN_GOES_ON', from, shown: refusal.signed.height, height: dropped?.height ?? 0n })
      : refused({ code: 'FLOOR_REFUSED', refusal });
  }
  const mark = verdict.floor;
  // A start ignores the file's floor only up to the marks of earlier reset numbers.
  const isCovered = [...othersOf(marks, resetNumber)].some(
    ([of, { height }]) => of < resetNumber && height >= configuredFloor,
  );
  if (resetNumber > from && configuredFloor > floor && !isCovered)
    marks.set(from, floorMark(configuredFloor, chainId, nowMs));
  const facts = { chainId, standBy: claim.standBy === true, hasMark: own !== undefined, isLogged: logged.length > 0 };
  const record = recordAtReset(known, facts, verdict);
  const resets = {
    resetNumber,
    others: othersOf(marks, resetNumber),
    resetMs: resetNumber === from ? before.resetMs : nowMs,
    floor: kept === undefined && !isHiding ? floor : 0n,
    batches: before.batches + 1,
  };
  const budget = resetNumber === from && signed !== undefined ? known.heights.get(chainId) : undefined;
  const records = [
    resetsRecord(chainId, resets),
    ...(mark === undefined ? [] : [markRecord(mark)]),
    ...(record === undefined ? [] : [storedRecord(chainId, mark === kept ? record : afterMark(record))]),
    ...(budget === undefined ? [] : [heightBudgetRecord(chainId, budget)]),
  ];
  const forgets = resetNumber === from ? undefined : signed;
  const isUsed = kept !== undefined || (resetNumber === from && signed !== undefined);
  return { kind: 'plan', records, from, resetNumber, earlierMs: before.resetMs, forgets, mark, isUsed };
}

/** A cosigner that was not needed for a signature has no mark there. So its log counts too. */
function loggedVotes(known: RestoredStore, chainId: string): ParsedSignBytes[] {
  const { intents, results } = loggedIn(known.raft, known.resets);
  const logged = [...intents, ...results].flatMap(({ signBytes }) => tryParseSignBytes(signBytes) ?? []);
  return logged.filter((each) => each.chainId === chainId);
}

function lastKnown(own: MarkRecord | undefined, logged: readonly ParsedSignBytes[]): LastKnown | undefined {
  const vote = highest([own?.signBytes, ...logged]);
  const top = highest([own, vote]);
  const timeMs = Math.max(own?.timeMs ?? 0, Number(vote?.timestamp.seconds ?? 0n) * 1000);
  return top && { height: top.height, timeMs, isVote: top.height === vote?.height };
}

/**
 * Whether the mark may stand for votes of the chain that runs. A lower number never means a new chain.
 * A higher one need not either, because homes that recover alone can end with different numbers.
 */
function mayHideVotes(
  { wasRecovered, begunMs, chainRecords }: RestoredStore,
  claim: ResetClaim,
  from: number,
): boolean {
  if (claim.resetNumber > from) return wasRecovered === true && begunMs === 0;
  const record = chainRecords?.get(claim.chainId);
  return wasRecovered === true || (record?.resetNumber === from && record.resumed !== undefined);
}

/**
 * The mark of a reset number in the closings with which the epoch began. If release 0.1.0 began the
 * epoch with this store, it has kept the closings and has not read that mark.
 */
function inClosings({ changes }: RestoredStore, chainId: string, resetNumber: number): MarkRecord | undefined {
  const marks = (changes.start?.closings ?? []).map(({ content }) => {
    try {
      return readClosedResets(decodeFromPeer(ClosingContent, content).lives).get(chainId)?.marks.get(resetNumber);
    } catch (error) {
      if (isProblem(error, 'peer-input')) return undefined; // Only a liar's closing cannot be read.
      throw error;
    }
  });
  const mark = highest(marks);
  return mark && bareUnless(false, mark);
}

function refused(refusal: ResetRefusal): ResetVerdict {
  return { kind: 'refused', refusal };
}
