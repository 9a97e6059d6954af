/**
 * The reset number under which a recovered chain goes on. The operator's height is its floor under any
 * number. So the highest number is the safe one: no number that was used can forget votes again.
 */

import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { type ChainResets, NEVER_RESET, othersOf, RESETS_APART_MAX } from '../signing/resets/chain-resets.js';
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
export function recoveredResets(witnesses: readonly Witness[], carrying: Carrying, said = 0): ChainResets {
  const { chainId, margin, wallMs } = carrying;
  const numbers = witnesses.map(resetNumberNow).sort((a, b) => b - a);
  // A Byzantine home must not use up the numbers.
  const resetNumber = Math.max(said, Math.min(numbers[0] ?? 0, (numbers[margin] ?? 0) + RESETS_APART_MAX));
  if (resetNumber === 0) return NEVER_RESET;
  const heights = witnesses.flatMap((each) => [
    ...(each.knownRecord?.earlier ?? []),
    ...each.signed.map(({ mark }) => ({ resetNumber: each.resetNumber ?? 0, height: mark.height })),
    { resetNumber: resetNumberNow(each), height: each.floor?.height ?? 0n },
  ]);
  const marks = new Map<number, MarkRecord>();
  for (const { resetNumber: of, height } of heights)
    if (of < resetNumber && height > (marks.get(of)?.height ?? 0n)) marks.set(of, floorMark(height, chainId, wallMs));
  // The first date, because a member that was reset late has one after votes of this reset number.
  const dates = witnesses.flatMap(
    ({ knownRecord }) => (knownRecord?.resetNumber === resetNumber && knownRecord.resetMs) || [],
  );
  const resetMs = dates.length === 0 ? 0 : Math.min(wallMs, ...dates);
  return { ...NEVER_RESET, resetNumber, resetMs, others: othersOf(marks, resetNumber) };
}

/** A home tells no record of a chain that was never reset or held. */
function resetNumberNow({ knownRecord, resetNumber = 0, isResetSince }: Witness): number {
  return knownRecord?.resetNumber ?? resetNumber + (isResetSince ? 1 : 0);
}
