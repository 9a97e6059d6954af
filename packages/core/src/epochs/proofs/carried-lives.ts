/**
 * How the lives of a chain pass to the next epoch (ADR 25). The marks of each life pass by the rule
 * of `carried-marks.ts`. So a member that is reset late still begins above all that was signed in
 * its new life.
 *
 * Once a chain was signed in a life, all members begin in it. Otherwise those that have missed the
 * reset could be a quorum of the next epoch. Until then a member that stays keeps its life, and a new
 * one takes the life that t closings have reached. So a reset by mistake does not spread. With a lower
 * threshold, those few could sign by themselves. Then every member takes the life of a new one.
 */

import { isFloor, type MarkRecord } from '@quorumsign/sign-state';
import { isNear, LIVES_APART_MAX } from '../../signing/resets/chain-lives.js';
import { type Carrying, markOfOther } from './carried-marks.js';
import type { VerifiedClosing } from './closings.js';

export interface Beginner extends Pick<Carrying, 'threshold' | 'margin'> {
  /** Its life of the chain so far. */
  readonly own: number;
  /** It is no member of the epoch that ends. */
  readonly isNew: boolean;
  /** Fewer members are enough to sign in the next epoch. */
  readonly lowersThreshold: boolean;
  /** It has voted in its own life. */
  readonly hasVoted: boolean;
}

/** The life of a chain in which a member begins the next epoch. */
export function lifeToBegin(
  chainId: string,
  closings: readonly VerifiedClosing[],
  { own, isNew, lowersThreshold, hasVoted, threshold, margin }: Beginner,
): number {
  const all = closings.flatMap(({ lives }) => lives?.get(chainId) ?? []).sort((a, b) => b.life - a.life);
  // An honest member has a vote as its mark only if t members were in its life.
  const voters = all.filter(({ life, marks }) => {
    const mark = marks.get(life);
    return mark !== undefined && !isFloor(mark);
  });
  const reached = all[threshold - 1]?.life ?? 0;
  const isSigned = hasVoted || voters.some(({ life }) => life >= own);
  // Not below the lives whose marks the store has kept.
  const kept = lowersThreshold && !isSigned && own > reached ? Math.max(reached, own - LIVES_APART_MAX) : own;
  return Math.max(kept, voters[margin]?.life ?? 0, isNew ? reached : 0);
}

/** A closing with the mark that it has for one life of a chain. */
export function inLife(closing: VerifiedClosing, chainId: string, life: number): VerifiedClosing {
  const ceilings = (closing.lives?.get(chainId)?.life ?? 0) === life ? closing.ceilings : undefined;
  if (life === 0) return { ...closing, ceilings };
  const mark = closing.lives?.get(chainId)?.marks.get(life);
  return { ...closing, ceilings, marks: new Map(mark === undefined ? [] : [[chainId, mark]]) };
}

/**
 * The marks of the lives in which a member does not sign.
 *
 * @param own - its own marks of the chain, by life
 */
export function otherLives(
  { chainId, life }: { readonly chainId: string; readonly life: number },
  own: ReadonlyMap<number, MarkRecord>,
  closings: readonly VerifiedClosing[],
  carrying: Pick<Carrying, 'threshold' | 'margin' | 'wallMs'>,
): Map<number, MarkRecord> {
  const named = closings.flatMap(({ lives }) => [...(lives?.get(chainId)?.marks.keys() ?? [])]);
  const marks = new Map<number, MarkRecord>();
  for (const other of new Set([0, ...own.keys(), ...named])) {
    if (other === life || !isNear(life, other)) continue;
    const ofLife = closings.map((closing) => inLife(closing, chainId, other));
    const mark = markOfOther(chainId, ofLife, { ...carrying, own: own.get(other) });
    if (mark !== undefined) marks.set(other, mark);
  }
  return marks;
}
