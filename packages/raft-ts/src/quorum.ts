/**
 * Majority arithmetic (dissertation §3.3, §3.4): what a quorum has reached, and the state of an
 * election. Pure.
 */

/** Size of the smallest majority of `members`. Any two majorities share a member. */
export function quorumSize(members: number): number {
  return Math.floor(members / 2) + 1;
}

/**
 * The highest index that a majority has reached.
 *
 * @param matches - for every member, including this one, the index up to which its log is known to
 *   be on disk. Not empty. The function sorts this array in place, so pass a copy
 */
export function quorumIndex(matches: bigint[]): bigint {
  // Insertion sort, descending. There are few members, and the built-in sort would call a function
  // for each comparison.
  for (let i = 1; i < matches.length; i += 1) {
    const value = matches[i] ?? 0n;
    let j = i;
    for (; j > 0 && (matches[j - 1] ?? 0n) < value; j -= 1) matches[j] = matches[j - 1] ?? 0n;
    matches[j] = value;
  }
  return matches[quorumSize(matches.length) - 1] ?? 0n;
}

/** Whether the members for whom `holds` is true are a majority. */
export function isQuorum(members: readonly string[], holds: (name: string) => boolean): boolean {
  return members.filter(holds).length >= quorumSize(members.length);
}

/**
 * The state of an election. `lost` means that no quorum is possible, even with the votes of all
 * silent members.
 */
export type ElectionResult = 'won' | 'lost' | 'pending';

/** The votes of one campaign. */
export class VoteTally {
  readonly #members: readonly string[];
  readonly #votes = new Map<string, boolean>();

  constructor(members: readonly string[]) {
    this.#members = members;
  }

  /**
   * Counts an answer. A grant is final. A refusal may become a grant, if the peer answers again.
   */
  record(name: string, granted: boolean): void {
    if (this.#votes.get(name) !== true) this.#votes.set(name, granted);
  }

  /** Whether `name` has granted its vote. */
  hasGranted(name: string): boolean {
    return this.#votes.get(name) === true;
  }

  result(): ElectionResult {
    if (isQuorum(this.#members, (name) => this.#votes.get(name) === true)) return 'won';
    return isQuorum(this.#members, (name) => this.#votes.get(name) !== false) ? 'pending' : 'lost';
  }
}
