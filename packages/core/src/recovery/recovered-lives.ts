/**
 * The life in which a recovered chain goes on (ADR 25). The operator's height is its floor under any
 * number. So the highest number is the safe one: no number that was used can forget votes again.
 */

import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { type ChainLives, FIRST_LIFE, LIVES_APART_MAX, othersOf } from '../signing/resets/chain-lives.js';
import type { Witness } from './recovered-marks.js';

export interface Carrying {
  readonly chainId: string;
  /** How many of the homes may be Byzantine. */
  readonly margin: number;
  readonly wallMs: number;
  /** The operator or a backup knows of a pause, whatever the homes say. */
  readonly isHeld?: boolean | undefined;
}

/** @param said - the operator's number, for backups that are older than a reset */
export function recoveredLives(witnesses: readonly Witness[], carrying: Carrying, said = 0): ChainLives {
  const { chainId, margin, wallMs } = carrying;
  const numbers = witnesses.map(lifeNow).sort((a, b) => b - a);
  // A Byzantine home must not use up the numbers.
  const life = Math.max(said, Math.min(numbers[0] ?? 0, (numbers[margin] ?? 0) + LIVES_APART_MAX));
  if (life === 0) return FIRST_LIFE;
  const heights = witnesses.flatMap((each) => [
    ...(each.standing?.earlier ?? []),
    ...each.signed.map(({ mark }) => ({ life: each.life ?? 0, height: mark.height })),
    { life: lifeNow(each), height: each.floor?.height ?? 0n },
  ]);
  const marks = new Map<number, MarkRecord>();
  for (const { life: of, height } of heights)
    if (of < life && height > (marks.get(of)?.height ?? 0n)) marks.set(of, floorMark(height, chainId, wallMs));
  // The first date, because a member that was reset late has one after votes of this life.
  const dates = witnesses.flatMap(({ standing }) => (standing?.life === life && standing.resetMs) || []);
  const resetMs = dates.length === 0 ? 0 : Math.min(wallMs, ...dates);
  return { ...FIRST_LIFE, life, resetMs, others: othersOf(marks, life) };
}

/** A home of release 0.2.0 tells no standing. */
function lifeNow({ standing, life = 0, isResetSince }: Witness): number {
  return standing?.life ?? life + (isResetSince ? 1 : 0);
}
