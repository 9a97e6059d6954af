/** Facts about all members together, collected along the trace. */
import type { Entry, MemberModel } from './member-model.js';

/** An entry, and the term of the entry before it. With both, log matching follows by induction. */
export interface KnownEntry {
  readonly entry: Entry;
  readonly previousTerm: bigint;
}

/**
 * The entry that is committed at an index. Fields are undefined if the trace does not show them,
 * because the entry was compacted before.
 */
export interface Committed {
  readonly term: bigint | undefined;
  readonly entry: Entry | undefined;
  /** The term of the leader that committed it. 0 if that was before the trace. */
  readonly committedIn: bigint;
}

/** Facts that no member may contradict. */
export class ClusterModel {
  readonly members = new Map<string, MemberModel>();
  readonly leaders = new Map<bigint, string>();
  /** By index and term. */
  readonly entries = new Map<string, KnownEntry>();
  /**
   * The entries that leaders have committed. The position in the array is the index. Index 0 is a
   * placeholder.
   */
  readonly committed: Committed[] = [{ term: 0n, entry: undefined, committedIn: 0n }];
  /** The messages sent so far, as texts that can be compared. */
  readonly sent = new Set<string>();

  get lastCommitted(): bigint {
    return BigInt(this.committed.length - 1);
  }

  /** Undefined if no leader has committed this index yet. */
  committedAt(index: bigint): Committed | undefined {
    return this.committed[Number(index)];
  }
}

/** Identifies an entry. No two entries have the same key. */
export function keyOf({ index, term }: Pick<Entry, 'index' | 'term'>): string {
  return `${index}/${term}`;
}

/** Whether two entries are the same, as far as a trace shows it. */
export function isSameEntry(a: Entry, b: Entry): boolean {
  return a.index === b.index && a.term === b.term && a.digest === b.digest;
}

/** Whether two lists have the same names, in any order. */
export function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name) => b.includes(name));
}
