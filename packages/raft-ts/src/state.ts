/**
 * Everything that one member knows, as plain mutable data. Only `restored.ts` creates it. The
 * functions in `campaign.ts`, `voting.ts`, `replication.ts`, `following.ts` and `step.ts` work on it.
 * Fields that belong to one role are undefined in every other role.
 *
 * Invariants: the term never falls. The commit index falls only in `startOver`. Exactly candidates
 * and pre-candidates have a `tally`. Exactly the leader has `leading`. `applied` <= `commit` <=
 * `log.lastIndex`; after `startOver`, this is true again from the next Ready on.
 */

import type { AcceptanceWindow } from './acceptance-window.js';
import type { Journal } from './journal.js';
import type { Message, VoteRequest } from './message.js';
import type { CheckedOptions } from './options.js';
import type { Departure, Outbox } from './outbox.js';
import type { Progress } from './progress.js';
import type { VoteTally } from './quorum.js';
import type { TraceEventBody } from './trace.js';
import type { Role } from './types.js';

/** What only a leader has. */
export interface Leadership {
  /** All other members by name. */
  readonly progress: Map<string, Progress>;
  heartbeatElapsed: number;
  /** Total data of the entries after the commit index, in bytes. */
  uncommittedBytes: number;
  transferTarget: string | undefined;
  transferElapsed: number;
  /**
   * Some follower may need a message. This is checked when the next Ready is taken, so that
   * proposals are batched.
   */
  replicationDue: boolean;
}

/** One member. */
export interface RaftState {
  readonly options: CheckedOptions;
  readonly journal: Journal;
  readonly outbox: Outbox;
  readonly trace: ((event: TraceEventBody) => void) | undefined;
  term: bigint;
  vote: string | undefined;
  role: Role;
  leader: string | undefined;
  /**
   * The leader that was seen in `term`. It is kept when `leader` is forgotten, because a term can
   * have no other.
   */
  termLeader: string | undefined;
  commit: bigint;
  /** The last index handed out as committed, or as a snapshot. */
  applied: bigint;
  /**
   * Ticks since this member heard from the leader, gave a vote, or began a campaign. On a leader:
   * since the last check of the quorum.
   */
  electionElapsed: number;
  /** Ticks after which a member that does not lead campaigns. */
  electionTimeout: number;
  /** The last term in which this member led, and lost its quorum. */
  lostQuorumTerm: bigint | undefined;
  tally: VoteTally | undefined;
  leading: Leadership | undefined;
  /**
   * Pre-votes that wait for an answer because the leader is alive. They are answered when it is
   * lost. At most one for each peer.
   */
  readonly deferred: Map<string, VoteRequest>;
  /** How far ahead a message may be. */
  readonly acceptanceWindow: AcceptanceWindow;
  /** Messages ignored since the start. */
  ignored: number;
}

/**
 * The common fields of a message to `to`. `term` is the current one, except for a pre-vote and its
 * grant, which name the term asked for.
 */
export function head(state: RaftState, to: string, term = state.term) {
  return { from: state.options.name, to, term };
}

/** Queues a message for the next Ready. */
export function send(state: RaftState, message: Message, departure: Departure): void {
  state.outbox.send(message, departure);
}
