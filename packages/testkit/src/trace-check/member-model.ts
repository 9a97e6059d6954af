/** One member as its trace shows it: what it has in memory, and what of that is on its disk. */
import type { TraceEvent } from 'raft-ts';

/** The event with a given type. */
export type Event<T extends TraceEvent['type']> = Extract<TraceEvent, { readonly type: T }>;
/** An entry as it is in a trace. */
export type Entry = Event<'append'>['entries'][number];

/** A member's log: a snapshot and the entries after it. */
export class LogModel {
  snapshotIndex = 0n;
  snapshotTerm = 0n;
  entries: Entry[] = [];

  get lastIndex(): bigint {
    return this.snapshotIndex + BigInt(this.entries.length);
  }

  get lastTerm(): bigint {
    return this.entries.at(-1)?.term ?? this.snapshotTerm;
  }

  at(index: bigint): Entry | undefined {
    return index <= this.snapshotIndex ? undefined : this.entries[Number(index - this.snapshotIndex) - 1];
  }

  termAt(index: bigint): bigint | undefined {
    return index === this.snapshotIndex ? this.snapshotTerm : this.at(index)?.term;
  }

  truncate(from: bigint): void {
    this.entries.length = Number(from - this.snapshotIndex) - 1;
  }

  compact(index: bigint, term: bigint): void {
    this.entries = this.entries.slice(Number(index - this.snapshotIndex));
    this.snapshotIndex = index;
    this.snapshotTerm = term;
  }

  restore(index: bigint, term: bigint): void {
    this.entries = [];
    this.snapshotIndex = index;
    this.snapshotTerm = term;
  }
}

/** One member. */
export interface MemberModel {
  readonly name: string;
  log: LogModel;
  term: bigint;
  role: Event<'become'>['role'];
  /** The member that it voted for in its term. After a restart: the restored vote. */
  vote: string | undefined;
  /** Votes that it has sent, by term. No restart undoes them. */
  readonly sentVotes: Map<bigint, string>;
  /** The members whose granted votes it has received in its term. */
  readonly grants: Set<string>;
  commit: bigint;
  durableTerm: bigint;
  durableVote: string | undefined;
  /** Up to here, its log on disk equals its log in memory. */
  durableIndex: bigint;
  readonly members: readonly string[];
}

/** A member that has not started yet. */
export function newMember(name: string, members: readonly string[]): MemberModel {
  return {
    name,
    log: new LogModel(),
    term: 0n,
    role: 'follower',
    vote: undefined,
    sentVotes: new Map(),
    grants: new Set(),
    commit: 0n,
    durableTerm: 0n,
    durableVote: undefined,
    durableIndex: 0n,
    members,
  };
}

/** Whether `holds` is true for a majority of the members. */
export function haveQuorum(members: readonly string[], holds: (name: string) => boolean): boolean {
  return members.filter(holds).length * 2 > members.length;
}
