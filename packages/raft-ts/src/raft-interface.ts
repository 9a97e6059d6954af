/** The interface of the core for its caller. */
import type { Entry, Snapshot } from './entry.js';
import type { Message } from './message.js';
import type { ProposeResult, RaftStatus, Ready } from './types.js';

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
   * @param graceTicks - so much longer a follower waits for its leader, and a leader for its quorum;
   *   for a caller that is overloaded. Default 0
   */
  tick(campaigns?: boolean, graceTicks?: number): void;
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
   * pre-vote, unless the option `preVote` is false. This member forgets its leader. The other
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
   * An operator has replaced the disk of `name`, and its log is lost. The leader sends it the whole
   * log again, and ignores what `name` acknowledged before. But entries may have been committed
   * with these acknowledgements. So the caller must not let `name` vote before it has those entries
   * again.
   */
  peerReplaced(name: string): void;
  /**
   * A snapshot for `name` did not arrive, or `name` could not use it. The leader sends it again
   * when it hears from `name`.
   */
  snapshotFailed(name: string): void;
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
   * @throws RaftError `TICKET_UNKNOWN`, `ARGUMENT_INVALID`
   */
  persisted(ticket: bigint): void;
  /**
   * Forgets the entries up to `index`, which must be applied. `data` is the caller's state at
   * `index` and replaces them. If `index` is already compacted, nothing changes. The caller decides
   * whether and when to compact its own disk.
   *
   * @returns the snapshot at which the log now begins. Store this snapshot
   * @throws RaftError `COMPACT_UNAPPLIED`, `ARGUMENT_INVALID`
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
