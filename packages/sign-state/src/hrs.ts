/**
 * Height, round and step (HRS), compared in this order. A validator signs its messages in ascending
 * HRS order.
 */

/** Within a round a validator proposes, then prevotes, then precommits. */
export type Step = 'proposal' | 'prevote' | 'precommit';

/** 1, 2, 3, as in `priv_validator_state.json`. */
export const STEP_NUMBER: Readonly<Record<Step, 1 | 2 | 3>> = { proposal: 1, prevote: 2, precommit: 3 };

/** Rounds are int32. */
export const ROUND_MAX = 2 ** 31 - 1;

export interface Hrs {
  readonly height: bigint;
  readonly round: number;
  readonly step: Step;
}

/** Negative when `a` comes before `b`, 0 when they are the same, positive when after. */
export function compareHrs(a: Hrs, b: Hrs): number {
  if (a.height !== b.height) return a.height < b.height ? -1 : 1;
  if (a.round !== b.round) return a.round - b.round;
  return STEP_NUMBER[a.step] - STEP_NUMBER[b.step];
}

/**
 * The text for operators: `height 5 round 0 prevote`, or `height 5, all rounds` for a floor. Also
 * accepts the values of a mark in JSON.
 */
export function formatHrs({
  height,
  round,
  step,
}: { readonly [Part in keyof Hrs]: Hrs[Part] | string | null }): string {
  return round === ROUND_MAX && step === 'precommit'
    ? `height ${height}, all rounds`
    : `height ${height} round ${round} ${step}`;
}

/** A key for maps; equal exactly for equal triples. */
export function hrsKey(hrs: Hrs): string {
  return `${hrs.height}/${hrs.round}/${STEP_NUMBER[hrs.step]}`;
}

/** `Math.max` for heights. */
export function maxHeight(first: bigint, ...others: readonly (bigint | undefined)[]): bigint {
  return others.reduce<bigint>((max, each) => (each !== undefined && each > max ? each : max), first);
}
