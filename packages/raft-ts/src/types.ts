/**
 * The types of the Raft core: its input, its output, and the order in which the caller must work.
 *
 * The core follows Ongaro's dissertation ("Consensus: Bridging Theory and Practice", 2014), with an
 * interface like etcd's. The caller passes in messages and ticks, takes a {@link Ready} out, and
 * carries it out. The core reads no clock and has no randomness of its own. It knows nothing about
 * disks, networks, or the meaning of entries.
 *
 * Terms and indexes are bigints from 0 to 2^63-1; 0 means "none". Member names are non-empty
 * strings.
 */

import type { Entry, Snapshot } from './log.js';
import type { Message } from './message.js';

/**
 * The state that must survive a restart, besides the log (§3.8). Safety depends on `term` and
 * `vote`. `commit` is only an optimisation.
 */
export interface HardState {
  readonly term: bigint;
  /** The member that this one voted for in `term`. Undefined if it has not voted. */
  readonly vote: string | undefined;
  readonly commit: bigint;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** The state read from disk. A new member passes no entries and term 0. */
export interface RestoredState {
  readonly hardState: HardState;
  /** The entries after the snapshot, without a gap. */
  readonly entries: readonly Entry[];
  /**
   * The beginning of the log: everything up to its index is compacted. Undefined or index 0 if
   * nothing is.
   */
  readonly snapshot: Snapshot | undefined;
}

/**
 * Work for the caller, taken with `Raft.ready`. Several may be under way at once, because storage
 * is asynchronous.
 *
 * The caller must keep this order:
 *  1. Send `messages`. This may happen at once.
 *  2. Write `hardState`, then `truncateFrom`, `entries` and `snapshot`. All of them become durable
 *     together, in the order of the tickets.
 *  3. When they are durable, call `persisted(ticket)`. Only then send `messagesAfterPersist`. These
 *     are votes, acknowledgements of entries that were not durable before, and all messages of a
 *     term that was not durable before.
 *  4. Apply `committed`. This may happen at once. An entry commits only when a quorum has it on
 *     disk, as reported by `persisted`. It is handed out only when this member has it on disk too.
 *     So applied state never runs ahead of this member's own log.
 */
export interface Ready {
  /** Strictly increasing. `persisted(ticket)` acknowledges this Ready and all before it. */
  readonly ticket: bigint;
  /**
   * True if step 2 has anything to write, or if `messagesAfterPersist` is not empty. If false, no
   * call of `persisted` is needed.
   */
  readonly mustPersist: boolean;
  /**
   * Present if the term or the vote changed. A new commit index alone is written together with the
   * next entries.
   */
  readonly hardState: HardState | undefined;
  /** Remove the stored entries from this index on, before you append `entries`. */
  readonly truncateFrom: bigint | undefined;
  readonly entries: readonly Entry[];
  /**
   * A snapshot from the leader. It replaces the whole stored log, and the applied state up to its
   * index. `entries` come after it. After `startOver`, its index is 0: empty the stored log.
   */
  readonly snapshot: Snapshot | undefined;
  readonly messages: readonly Message[];
  readonly messagesAfterPersist: readonly Message[];
  /** Apply them in order. More may follow in the next Ready (`committedBytesMax`). */
  readonly committed: readonly Entry[];
  /** Present if role, leader or term changed since the last Ready. */
  readonly softState: SoftState | undefined;
}

export interface SoftState {
  readonly role: Role;
  readonly term: bigint;
  readonly leader: string | undefined;
}

export type ProposeResult =
  | { readonly kind: 'proposed'; readonly index: bigint; readonly term: bigint }
  /**
   * Nothing happened. This member does not lead, leadership is being handed over, or too much data
   * is uncommitted.
   */
  | { readonly kind: 'dropped'; readonly reason: 'not-leader' | 'transferring' | 'uncommitted-limit' };

export interface MemberProgress {
  readonly name: string;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  readonly match: bigint;
  readonly next: bigint;
  readonly recentlyActive: boolean;
}

export interface RaftStatus extends SoftState {
  readonly name: string;
  readonly vote: string | undefined;
  readonly commit: bigint;
  /** The last index handed out as committed, or as a snapshot. */
  readonly applied: bigint;
  /** Up to here, this member's log is on disk, as reported by `persisted`. */
  readonly durable: bigint;
  readonly firstIndex: bigint;
  readonly lastIndex: bigint;
  readonly transferTarget: string | undefined;
  /** The other members, if this one leads. Otherwise empty. */
  readonly progress: readonly MemberProgress[];
  /**
   * Messages ignored since the start. Most of them are for another member, from a sender that
   * is no member, inconsistent, or too far ahead.
   */
  readonly ignored: number;
}

/**
 * The core. Every method is synchronous. It throws only after a mistake of the caller, or in an
 * impossible state.
 */
export interface Raft {
  /**
   * One tick has passed.
   *
   * @param campaigns - false if this member must only follow for now, and not campaign; default
   *   true
   */
  tick(campaigns?: boolean): void;
  /**
   * Number of ticks until one of them sends something or campaigns, at least 1. It holds until the
   * next call of another method. A caller can sleep meanwhile, and then pass all these ticks at
   * once.
   */
  readonly quietTicks: number;
  /**
   * Handles one message from a peer. A message for another member, or from a sender that is no
   * member, is ignored and counted.
   */
  step(message: Message): void;
  /**
   * Appends `data` to the log, if this member leads. When the entry is committed, it is in a Ready
   * of every member. The bytes are not copied.
   */
  propose(data: Uint8Array): ProposeResult;
  /**
   * Campaigns at once, without waiting for the election timeout. The campaign begins with a
   * pre-vote. This member forgets its leader. The other
   * members do not: each one may still refuse because of the leader, until it forgets the leader by
   * {@link Raft.leaderLost}.
   *
   * Does nothing on a leader. Without `force`, a candidate does nothing, and a pre-candidate asks
   * those members again that have not granted yet.
   *
   * @param force - campaigns even against a leader that is alive, if the caller decides so. There
   *   is no pre-vote, and no member refuses its vote because of that leader, as if the leader had
   *   handed over (§3.10). Use it rarely, because it always costs an election
   */
  campaign(force?: boolean): void;
  /** Sends one member a heartbeat now, if this member leads. */
  heartbeat(to: string): void;
  /**
   * The caller reports that `name` is gone, for example after a connection reset. If `name` is the
   * leader, this member forgets it. Then this member no longer refuses votes because of that
   * leader, and answers the pre-votes that waited.
   *
   * The next message of `name` makes it the leader again. So after this call, do not step any
   * messages that are left from the lost connection.
   */
  leaderLost(name: string): void;
  /**
   * The caller reports that `name` can be reached again. The leader continues after the last entry
   * known to match. A candidate asks `name` for its vote again.
   */
  peerReachable(name: string): void;
  /**
   * The caller reports that messages to `name` may have been lost. The leader goes back to probing.
   */
  peerUnreachable(name: string): void;
  /**
   * Forgets the log and what is committed, and enters the next term. A later leader sends this
   * member its log. The next Ready has a snapshot with index 0.
   *
   * It is for a caller that catches `COMMITTED_CONTRADICTED` and wants to follow the new leader,
   * not to stop. Use it only if nothing depends on committed entries staying committed.
   */
  startOver(): void;
  /**
   * Hands leadership over to `to` (§3.10). The attempt ends after one election timeout.
   *
   * @returns false if this member does not lead, or if `to` is not another member
   */
  transferLeadership(to: string): boolean;
  /** Whether the next Ready would contain anything. */
  hasReady(): boolean;
  /**
   * Returns the work that has come up. {@link Ready} says in which order to do it.
   *
   * @throws RaftError `READY_BACKLOG` if 65,536 Readys wait for `persisted`
   */
  ready(): Ready;
  /**
   * The caller reports that all Readys up to `ticket` are durable.
   *
   * @throws RaftError `TICKET_UNKNOWN`
   */
  persisted(ticket: bigint): void;
  /**
   * Forgets the entries up to `index`, which must be applied. `data` is the caller's state at
   * `index` and replaces them. If `index` is already compacted, nothing changes. The caller decides
   * whether and when to compact its own disk.
   *
   * @returns the snapshot at which the log now begins. Store this snapshot
   * @throws RaftError `COMPACT_UNAPPLIED`
   */
  compact(index: bigint, data: Uint8Array): Snapshot;
  /**
   * The entry that this member's log has at `index` now, durable or not. Undefined if there is
   * none.
   */
  entryAt(index: bigint): Entry | undefined;
  /**
   * The term that this member's log has at `index` now. `index` may be the snapshot's own index.
   * Undefined if there is no entry.
   */
  termAt(index: bigint): bigint | undefined;
  readonly term: bigint;
  /** Undefined if unknown. */
  readonly leader: string | undefined;
  /** Index of the first entry that is not compacted away. */
  readonly firstIndex: bigint;
  readonly lastIndex: bigint;
  /** Highest index that this member knows to be committed. */
  readonly commitIndex: bigint;
  /**
   * Up to here, the log on disk equals the log in memory. After a cut, the new entries count only
   * when their write is acknowledged.
   */
  readonly durableIndex: bigint;
  /** The newest term that is on disk. */
  readonly durableTerm: bigint;
  /** Everything at once, for display. Reading the single values above costs nothing. */
  status(): RaftStatus;
}
