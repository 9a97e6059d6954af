/**
 * Scenarios: what happens to whom, and for how long. They are data, so that a table of them reads
 * like a list.
 */

/**
 * Whom a fault strikes: the leader, one that does not lead, all, so many that one too few is left,
 * or nobody in particular.
 */
export type Whom = 'leader' | 'follower' | 'all' | 'too-many' | 'nobody';

export interface Scenario {
  /** Names it on the command line and in documents. */
  readonly name: string;
  /** What happens, in words. */
  readonly event: string;
  /** What is done; the target knows how. */
  readonly fault: string;
  readonly whom: Whom;
  /** Time until it is undone, ms. */
  readonly forMs: number;
  /** Whether fewer than t cosigners are left meanwhile, so that nothing can be signed. */
  readonly mayMiss?: boolean;
}

/** The cosigners that a fault strikes this time. @param pick - one of several, at random */
export function victims(
  { whom }: Scenario,
  of: { readonly names: readonly string[]; readonly threshold: number; readonly leader: string },
  pick: (names: readonly string[]) => string,
): readonly string[] {
  const { names, threshold, leader } = of;
  switch (whom) {
    case 'leader':
      return [leader];
    case 'follower':
      return [pick(names.filter((name) => name !== leader))];
    case 'all':
      return names;
    case 'too-many':
      return names.slice(0, names.length - threshold + 1);
    case 'nobody':
      return [];
  }
}
