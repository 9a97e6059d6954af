/**
 * How the resets of a chain pass to the next epoch. The marks of each reset number pass by the rule
 * of `carried-marks.ts`. So a member that is reset late still begins above all that was signed in
 * its new reset number.
 *
 * Once a chain was signed under a reset number, all members begin under it. Otherwise those that have missed the
 * reset could be a quorum of the next epoch. Until then a member that stays keeps its reset number, and a new
 * one takes the reset number that t closings have reached. So a reset by mistake does not spread. With a lower
 * threshold, those few could sign by themselves. Then every member takes the reset number of a new one.
 */

import { isFloor, type MarkRecord } from '@quorumsign/sign-state';
import { isNear, RESETS_APART_MAX } from '../../signing/resets/chain-resets.js';
import { type Carrying, markOfOther } from './carried-marks.js';
import type { VerifiedClosing } from './closings.js';

export interface Beginner extends Pick<Carrying, 'threshold' | 'margin'> {
  /** Its reset number of the chain so far. */
  readonly own: number;
  /** It is no member of the epoch that ends. */
  readonly isNew: boolean;
  /** Fewer members are enough to sign in the next epoch. */
  readonly lowersThreshold: boolean;
  /** It has voted under its own reset number. */
  readonly hasVoted: boolean;
}

/** The reset number under which a member begins the next epoch. */
export function resetNumberToBegin(
  chainId: string,
  closings: readonly VerifiedClosing[],
  { own, isNew, lowersThreshold, hasVoted, threshold, margin }: Beginner,
): number {
  const all = closings
    .flatMap(({ resets }) => resets?.get(chainId) ?? [])
    .sort((a, b) => b.resetNumber - a.resetNumber);
  // An honest member has a vote as its mark only if t members had its reset number.
  const voters = all.filter(({ resetNumber, marks }) => {
    const mark = marks.get(resetNumber);
    return mark !== undefined && !isFloor(mark);
  });
  const reached = all[threshold - 1]?.resetNumber ?? 0;
  const isSigned = hasVoted || voters.some(({ resetNumber }) => resetNumber >= own);
  // Not below the reset numbers whose marks the store has kept.
  const kept = lowersThreshold && !isSigned && own > reached ? Math.max(reached, own - RESETS_APART_MAX) : own;
  return Math.max(kept, voters[margin]?.resetNumber ?? 0, isNew ? reached : 0);
}

/** A closing with the mark that it has for one reset number of a chain. */
export function underResetNumber(closing: VerifiedClosing, chainId: string, resetNumber: number): VerifiedClosing {
  const ceilings = (closing.resets?.get(chainId)?.resetNumber ?? 0) === resetNumber ? closing.ceilings : undefined;
  if (resetNumber === 0) return { ...closing, ceilings };
  const mark = closing.resets?.get(chainId)?.marks.get(resetNumber);
  return { ...closing, ceilings, marks: new Map(mark === undefined ? [] : [[chainId, mark]]) };
}

/**
 * The marks of the reset numbers under which a member does not sign.
 *
 * @param own - its own marks of the chain, by reset number
 */
export function otherResetNumbers(
  { chainId, resetNumber }: { readonly chainId: string; readonly resetNumber: number },
  own: ReadonlyMap<number, MarkRecord>,
  closings: readonly VerifiedClosing[],
  carrying: Pick<Carrying, 'threshold' | 'margin' | 'wallMs'>,
): Map<number, MarkRecord> {
  const named = closings.flatMap(({ resets }) => [...(resets?.get(chainId)?.marks.keys() ?? [])]);
  const marks = new Map<number, MarkRecord>();
  for (const other of new Set([0, ...own.keys(), ...named])) {
    if (other === resetNumber || !isNear(resetNumber, other)) continue;
    const ofResetNumber = closings.map((closing) => underResetNumber(closing, chainId, other));
    const mark = markOfOther(chainId, ofResetNumber, { ...carrying, own: own.get(other) });
    if (mark !== undefined) marks.set(other, mark);
  }
  return marks;
}
