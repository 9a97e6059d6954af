/** The highest of several marks or floors of one chain. */

import { compareHrs, equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import { bareUnless } from '../resets/closed-lives.js';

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
