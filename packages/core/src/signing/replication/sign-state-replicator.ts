/**
 * The interface of the log that all cosigners share. The log keeps all entries in one order. Only
 * one leader at a time appends to it. It also says which entries are on this cosigner's disk. Today
 * Raft implements it (`replicated-log.ts`).
 *
 * Safety hardly depends on the log. A share leaves only for an entry of the current term, and only
 * when this cosigner's own mark is on disk. Another implementation may have two leaders, lose
 * entries, or commit none. Then requests wait, but nothing is signed twice.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import type { Message, RestoredState, Role } from 'raft-ts';

/**
 * The state of the log at this moment. The release of a share checks these values, not those that
 * were last reported.
 */
export interface LogView {
  readonly term: bigint;
  /** Undefined when unknown. */
  readonly leader: string | undefined;
  /** The term that is on disk. */
  readonly durableTerm: bigint;
  readonly lastIndex: bigint;
  /** Up to here, the current entries are on disk. */
  readonly durableIndex: bigint;
  /** Undefined where there is no entry. */
  termAt(index: bigint): bigint | undefined;
}

export interface SignStateReplicator {
  readonly current: LogView;
  /**
   * Role, term and leader as last reported to the other components. These components act on the
   * same values.
   */
  readonly role: Role;
  readonly term: bigint;
  /** Undefined when unknown. */
  readonly leader: string | undefined;
  readonly isLeader: boolean;
  /** This cosigner leads a majority that is connected, or is connected to the leader. */
  readonly hasLeader: boolean;
  /** The commit index, as far as this member knows. */
  readonly committed: bigint;

  /** Time has passed. Call it when {@link quietMs} is over. */
  tick(nowMs: number): void;
  /** Time has passed, and a peer's frame has come. So nothing begins here for lack of frames. */
  pass(nowMs: number): void;
  /** Time until `tick` does something, ms; perhaps less. */
  quietMs(nowMs: number): number;
  /** Handles a message from a peer. */
  step(message: Message): void;
  /**
   * Takes the output of the log: records for the current batch, messages for peers, and entries for
   * the replicated state.
   */
  drain(): void;
  /** Everything that was written under this ticket is on disk. */
  persisted(ticket: bigint): void;
  /** A peer is connected. */
  peerReachable(peer: string): void;
  /** A message to a peer was lost. */
  peerUnreachable(peer: string): void;
  /**
   * The connection to a peer is gone. If that peer led, the election of a new leader begins at
   * once.
   */
  peerLost(peer: string): void;
  /** The same for a leader that is connected, but silent. Its next message makes it the leader again. */
  leaderLost(leader: string): void;
  /** Shows a peer at once that this cosigner leads, if it does. */
  heartbeat(peer: string): void;

  /** Appends an entry. @returns its index; undefined if the log accepts no entries now */
  propose(data: Uint8Array): bigint | undefined;
  /**
   * Finds the intent for these bytes in the current term, or appends it.
   *
   * @returns its index; undefined if the log accepts no entries now
   */
  ensureIntent(message: ParsedSignBytes): bigint | undefined;
  /**
   * Whether this leader knows that a member has all its entries on disk. Then a transfer takes a
   * moment only.
   */
  hasAll(peer: string): boolean;
  /**
   * Transfers leadership to `to`, or to the connected member with the longest matching log.
   *
   * @param among - the members to choose from without `to`, the preferred first; default all
   * @returns undefined if the transfer has begun, else the reason why not
   */
  transferLeadership(to: string | undefined, among?: readonly string[]): string | undefined;

  /**
   * Stands for election although there is a leader. The others may vote for this member, even if
   * they still hear from that leader.
   */
  takeOver(): void;

  /** Replaces old committed entries with a snapshot, once there are many of them. */
  compact(): void;
  /** The whole durable state of the log as it is in memory now, for a snapshot of the store. */
  restorable(): RestoredState;
}
