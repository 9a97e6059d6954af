/** Lists, times and ailments as an operator reads them. */

/** A line of the view. */
export interface Line {
  readonly name: string;
  /** Nobody has to do anything. */
  readonly isFine: boolean;
  /** It is fine, but no success: a state that the operator chose, or one that passes. */
  readonly isNeutral?: boolean;
  readonly words: string;
}

/** One outage may hit hundreds of chains. */
const NAMED_MAX = 5;

export function someOf(names: readonly string[]): string {
  const more = names.length - NAMED_MAX;
  return more > 0 ? `${names.slice(0, NAMED_MAX).join(', ')} and ${more} more` : names.join(', ');
}

/** The groups are in the order of their first items, and none is empty. */
export function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, [T, ...T[]]> {
  return Map.groupBy(items, keyOf) as Map<string, [T, ...T[]]>;
}

/** A duration in the largest unit that gives at least 2. */
export function ageInWords(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return `${Math.floor(seconds / 3600)} h`;
}

/** @param time - ISO 8601, in UTC */
export function timeInWords(time: string): string {
  return `${time.slice(0, 19).replace('T', ' ')} UTC`;
}

const AILMENTS: ReadonlyMap<string, string> = new Map([
  ['disk', 'a write to its disk takes'],
  ['cpu', 'it waits for the CPU for'],
  ['link', 'a round trip to the other cosigners takes'],
  ['silent', 'as leader, it had nothing signed for'],
  ['mute', 'it has answered no request for a share for'],
]);

export function ailmentWords({ cause, delayMs }: { readonly cause: string; readonly delayMs: number }): string {
  const time = delayMs < 10_000 ? `${delayMs} ms` : `${Math.round(delayMs / 1000)} s`;
  return `${AILMENTS.get(cause) ?? 'it delays votes by'} ${time}`;
}
