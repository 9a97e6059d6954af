/**
 * What follows from the words of several members about one chain, some of whom may lie. A cosigner that follows its
 * peers, a new epoch and a recovery all decide by these.
 */

import { compareHrs, equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import { bareUnless } from '../resets/closed-resets.js';
import type { ChainRecord } from '../storage/chain-record.js';

/** It keeps its sign bytes only if all marks at its height, round and step have the same ones. */
export function highestOf(marks: readonly (MarkRecord | undefined)[]): MarkRecord | undefined {
  return marks.reduce<MarkRecord | undefined>((found, mark) => {
    if (found === undefined || mark === undefined) return found ?? mark;
    const order = compareHrs(mark, found);
    if (order !== 0) return order > 0 ? mark : found;
    const isSame = mark.signBytes && found.signBytes && equalBytes(mark.signBytes.bytes, found.signBytes.bytes);
    return isSame ? found : bareUnless(false, found);
  }, undefined);
}

/** The highest mark that so many members have reached. Fewer members cannot raise it by lying. */
export function highestReachedBy(members: number, marks: readonly (MarkRecord | undefined)[]): MarkRecord | undefined {
  const highestFirst = marks.filter((mark) => mark !== undefined).sort((a, b) => compareHrs(b, a));
  return highestFirst[members - 1];
}

/** The one with the highest number that an honest member has reached. */
export function believed<T extends { readonly number: number }>(all: readonly T[], margin: number): T | undefined {
  return all.toSorted((a, b) => b.number - a.number)[margin];
}

type HoldWord = Pick<ChainRecord, 'number'> & { readonly hold?: ChainRecord['hold'] };

/** The number of the last hold whose end more members know than may lie. */
export function lastEnded(words: readonly HoldWord[], margin: number): number | undefined {
  const free = words.filter(({ hold }) => hold === undefined);
  return believed(free, margin)?.number;
}

export interface OpenHold<T> {
  /** The latest one that any member names. */
  readonly last: T;
  /** The latest one that an honest member has reached; undefined: too few name any. */
  readonly sure: T | undefined;
  /** The number to hold the chain with. */
  readonly number: number;
}

/** The last hold that has not ended. The caller decides whose word is enough. */
export function openHold<T extends HoldWord>(
  words: readonly T[],
  margin: number,
  wallMs: number,
): OpenHold<T> | undefined {
  const ended = lastEnded(words, margin) ?? 0;
  const held = words.filter(({ hold, number }) => hold !== undefined && number > ended);
  const last = believed(held, 0);
  if (last === undefined) return undefined;
  const sure = believed(held, margin);
  // One member's number counts only up to the clock, or a Byzantine one could use up the numbers.
  return { last, sure, number: Math.max(sure?.number ?? ended + 1, Math.min(last.number, Math.floor(wallMs))) };
}
