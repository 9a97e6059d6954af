/**
 * A typed floor may be mistyped, so it lies on top of the mark and can be taken off again. What it has
 * covered then counts once more: the earlier typed floors, and beneath them the mark of the votes.
 */

import { compareHrs, type MarkRecord } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import { FLOORS_MAX } from '../storage/chain-record.js';
import { highestOf } from './agreement.js';
import type { MemberMark } from './claims.js';

/** The mark that may stand for votes. No correction goes below it. */
export function sureMark({ mark, covers }: MemberMark): MarkRecord | undefined {
  return covers === undefined ? mark : covers.mark;
}

/** The highest first. */
export function typedFloors({ mark, covers }: MemberMark): MarkRecord[] {
  return covers === undefined || mark === undefined ? [] : [mark, ...covers.floors];
}

/** If there are too many floors, the lowest ones cannot be corrected any more. */
export function layered(sure: MarkRecord | undefined, typed: readonly MarkRecord[]): MemberMark {
  const [top, ...below] = typed
    .filter((each, at) => isAbove(each, sure) && typed.findIndex((other) => compareHrs(other, each) === 0) === at)
    .sort((a, b) => compareHrs(b, a));
  if (top === undefined) return { mark: sure, covers: undefined };
  return { mark: top, covers: { mark: below[FLOORS_MAX] ?? sure, floors: below.slice(0, FLOORS_MAX) } };
}

export function withVote(member: MemberMark, vote: MarkRecord | undefined): MemberMark {
  return layered(highestOf([sureMark(member), vote]), typedFloors(member));
}

/** A floor with sign bytes was a vote, and no typing mistake. */
export function withFloor(member: MemberMark, floor: MarkRecord | undefined): MemberMark {
  if (floor === undefined || floor.signBytes !== undefined) return withVote(member, floor);
  return layered(sureMark(member), [...typedFloors(member), floor]);
}

/** Whether this floor would still count if all others were corrected. */
export function hasFloor(member: MemberMark, floor: MarkRecord): boolean {
  return !isAbove(floor, sureMark(member)) || typedFloors(member).some((each) => compareHrs(each, floor) === 0);
}

export function withoutFloors(member: MemberMark, isWrong: (height: bigint) => boolean): MemberMark {
  const kept = typedFloors(member).filter(({ height }) => !isWrong(height));
  return layered(sureMark(member), kept);
}

/** The corrected heights that more members name than may be Byzantine. */
export function believedCorrected(lists: readonly (readonly bigint[])[], margin: number): bigint[] {
  const isBelieved = (height: bigint): boolean => lists.filter((each) => each.includes(height)).length > margin;
  return [...new Set(lists.flat())].filter(isBelieved).slice(-FLOORS_MAX);
}
