/**
 * The rule by which marks pass from one epoch to the next (`core/src/epochs/README.md`).
 *
 * Every old signature had t shares, and after its closing a member releases none. So among any t
 * closings there is an honest member that has signed it, and its mark is at or above that
 * signature. A new member begins at the highest mark of t closings and its own. It keeps the bytes
 * of that mark only if all marks at this HRS have the same bytes. Otherwise it signs nothing at
 * this HRS, only above it.
 */

import { compareHrs, isFloor, type MarkRecord, maxHeight } from '@quorumsign/sign-state';
import { areOfOneHistory, BELIEVED_AHEAD_MAX } from '../../signing/fence/fence-rule.js';
import { highestOf } from '../../signing/holds/agreement.js';
import type { VerifiedClosing } from './closings.js';

/** A mark further above everything else than this is suspicious. More closings may come. */
export const SUSPICIOUS_AHEAD = 10n;
/** How long a suspicious mark waits for them. No chain is signed meanwhile. */
const SUSPICIOUS_MS = 300;
/** A mark that only the ceilings back can cost weeks of heights, so it also waits for a slow member. */
const FAR_MS = 5000;
/** Limits the search among closings that contradict each other. */
const SEARCH_STEPS_MAX = 10_000;

export interface Carrying {
  /** Threshold of the old epoch. */
  readonly threshold: number;
  /** How many liars the old epoch tolerates. */
  readonly margin: number;
  /** For how long there have been t closings; infinite: no further one is awaited. */
  readonly waitedMs: number;
  /** The new member's own mark of the chain. */
  readonly own: MarkRecord | undefined;
  /** The highest height of the chain for which a signature is known; 0: none. */
  readonly signedHeight: bigint;
  /** Wall clock, which is stored beside the mark. */
  readonly wallMs: number;
}

/**
 * @returns the mark to begin with: undefined if the chain was never signed for, 'waits' if more
 *   closings are needed
 */
export function markToBegin(
  chainId: string,
  closings: readonly VerifiedClosing[],
  carrying: Carrying,
): MarkRecord | undefined | 'waits' {
  const { threshold, margin, waitedMs, own, wallMs } = carrying;
  const doubted = tooHigh(chainId, closings, carrying);
  const believed = closings.filter((each) => {
    const accusers = closings.filter((other) => !remembersRightly(other, each)).length;
    return accusers <= margin && !doubted.includes(each);
  });
  // Any t closings are enough. With the lowest ones, a liar cannot push the mark up.
  const chosen = firstWithoutContradiction(
    [...believed].sort((a, b) => compareMarks(a.marks.get(chainId), b.marks.get(chainId))),
    threshold,
  );
  if (chosen === undefined) return 'waits';
  const ahead = maxHeight(0n, ...chosen.map((each) => aheadOf(chainId, each, chosen, carrying)));
  const patienceMs = ahead > BELIEVED_AHEAD_MAX ? FAR_MS : SUSPICIOUS_MS;
  if (margin > 0 && ahead > SUSPICIOUS_AHEAD && waitedMs < patienceMs) return 'waits';
  return highestMark([...chosen.map(({ marks }) => marks.get(chainId)), own], wallMs);
}

/** The closings with a mark that nobody believes. If no liar is tolerated, every mark counts. */
export function tooHigh(chainId: string, closings: readonly VerifiedClosing[], carrying: Carrying): VerifiedClosing[] {
  if (carrying.margin === 0) return [];
  return closings.filter(
    (each) =>
      aheadOf(chainId, each, closings, carrying) > BELIEVED_AHEAD_MAX &&
      !couldBeSigned(chainId, each, closings, carrying),
  );
}

/**
 * After a long outage, an honest member can be alone with the first vote, far above the others. It is
 * believed if they would have completed its signature: a liar could have moved their marks there by asking.
 */
function couldBeSigned(
  chainId: string,
  closing: VerifiedClosing,
  all: readonly VerifiedClosing[],
  { threshold }: Carrying,
): boolean {
  const mark = closing.marks.get(chainId);
  if (mark === undefined || isFloor(mark)) return false;
  const others = all.filter((each) => each !== closing && mark.height <= (each.ceilings?.get(chainId) ?? 0n));
  return others.length + 1 >= threshold;
}

/** How many heights a closing is above the others, and above everything else that is known. */
function aheadOf(
  chainId: string,
  closing: VerifiedClosing,
  all: readonly VerifiedClosing[],
  { own, signedHeight }: Carrying,
): bigint {
  const heightOf = ({ marks }: VerifiedClosing) => marks.get(chainId)?.height ?? 0n;
  const others = all.filter((each) => each !== closing).map(heightOf);
  return heightOf(closing) - maxHeight(signedHeight, own?.height, ...others);
}

/**
 * The mark of a chain that the change does not pass on. The chain may come back later, and then the
 * new members must know what was signed. The same rule counts, but nobody waits for this chain. If
 * more closings were needed, the highest mark of all counts: it costs heights, and never a second
 * signature.
 */
export function markOfOther(
  chainId: string,
  closings: readonly VerifiedClosing[],
  carrying: Omit<Carrying, 'waitedMs' | 'signedHeight'>,
): MarkRecord | undefined {
  const mark = markToBegin(chainId, closings, { ...carrying, waitedMs: Infinity, signedHeight: 0n });
  if (mark !== 'waits') return mark;
  const all = [carrying.own, ...closings.map(({ marks }) => marks.get(chainId))];
  return highestMark(all, carrying.wallMs);
}

/**
 * @param marks - of one chain
 * @param wallMs - wall clock, which is stored beside the mark
 */
export function highestMark(marks: readonly (MarkRecord | undefined)[], wallMs: number): MarkRecord | undefined {
  const mark = highestOf(marks);
  return mark && { ...mark, timeMs: wallMs };
}

/**
 * The first `count` closings that do not contradict each other. Two closings contradict each other
 * if one member remembers a newer or another store of the other one. Then one of them lies, or came
 * back on an older disk and has forgotten what it signed. A closing that more members contradict
 * than may lie is never chosen.
 */
function firstWithoutContradiction(closings: readonly VerifiedClosing[], count: number): VerifiedClosing[] | undefined {
  const chosen: VerifiedClosing[] = [];
  let stepsLeft = SEARCH_STEPS_MAX;
  const search = (from: number): boolean => {
    for (let at = from; chosen.length < count; at++) {
      const next = closings[at];
      if (next === undefined || --stepsLeft < 0) return false;
      if (!chosen.every((each) => remembersRightly(each, next) && remembersRightly(next, each))) continue;
      chosen.push(next);
      if (search(at + 1)) return true;
      chosen.pop();
    }
    return true;
  };
  return search(0) ? chosen : undefined;
}

function remembersRightly({ remembered }: VerifiedClosing, { member, position }: VerifiedClosing): boolean {
  const known = remembered.get(member.name);
  return known === undefined || areOfOneHistory(known, position);
}

function compareMarks(a: MarkRecord | undefined, b: MarkRecord | undefined): number {
  if (a === undefined || b === undefined) return (a === undefined ? 0 : 1) - (b === undefined ? 0 : 1);
  return compareHrs(a, b);
}
