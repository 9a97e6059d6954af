/**
 * Scenarios: what happens to whom, and for how long. They are data, so that a table of them reads
 * like a list.
 */

/**
 * Whom a fault strikes: the leader, one that does not lead, one that serves a node, all, so many that
 * one too few is left, or nobody in particular.
 */
export type Whom = 'leader' | 'follower' | 'serving' | 'all' | 'too-many' | 'nobody';

export interface Strike {
  readonly fault: string;
  readonly whom: Whom;
}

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
  /** Whether missed votes are allowed, as when fewer than t cosigners are left meanwhile. */
  readonly mayMiss?: boolean;
  /** Makes it a lasting fault, which may cost so many blocks when it begins, and none after. */
  readonly onsetMissesMax?: number;
  /** A second fault at the same time, at another cosigner: a follower, if the first one has this role too. */
  readonly also?: Strike;
}

export interface Roles {
  readonly names: readonly string[];
  readonly threshold: number;
  readonly leader: string;
  /** The cosigners that serve a node. */
  readonly serving: readonly string[];
}

/** One of several, at random; undefined of none. */
type Choose = (names: readonly string[]) => string | undefined;

/**
 * The faults of a scenario, each with the cosigners that it strikes this time.
 *
 * @throws Error if no cosigner has the role, or two faults would leave fewer than t healthy ones
 */
export function strikesOf(
  { name, fault, whom, also }: Scenario,
  roles: Roles,
  choose: Choose,
): { fault: string; names: readonly string[] }[] {
  const first = { fault, names: victims(whom, roles, choose) };
  if (also === undefined) return [first];
  const names = roles.names.filter((each) => !first.names.includes(each));
  if (names.length <= roles.threshold)
    throw new Error(
      `${name} strikes two cosigners, and a ${roles.threshold}-of-${roles.names.length} cluster cannot spare two`,
    );
  const rest = { ...roles, names };
  const second = victims(also.whom, rest, choose).filter((each) => names.includes(each));
  return [first, { fault: also.fault, names: second.length > 0 ? second : victims('follower', rest, choose) }];
}

function victims(whom: Whom, { names, threshold, leader, serving }: Roles, choose: Choose): readonly string[] {
  const oneOf = (among: readonly string[], what: string): string[] => {
    const name = choose(among);
    if (name === undefined) throw new Error(`expected ${what} to strike, found none`);
    return [name];
  };
  switch (whom) {
    case 'leader':
      return [leader];
    case 'follower': {
      const followers = names.filter((name) => name !== leader);
      const withoutNode = followers.filter((name) => !serving.includes(name));
      return oneOf(withoutNode.length > 0 ? withoutNode : followers, 'a follower');
    }
    case 'serving':
      return oneOf(serving, "a node's cosigner");
    case 'all':
      return names;
    case 'too-many':
      return names.slice(0, names.length - threshold + 1);
    case 'nobody':
      return [];
  }
}
