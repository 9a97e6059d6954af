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

import type { Entry, Snapshot } from './entry.js';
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
