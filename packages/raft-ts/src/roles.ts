/**
 * Terms, roles and the election timer (dissertation §3.3, §3.4). Campaigns and votes both use them.
 */
import { assertInvariant } from './errors.js';
import { head, type RaftState, send } from './state.js';
import { successor } from './uint63.js';

/**
 * Minimum ticks before a member that met a rival campaigns again. One tick is not enough, because
 * it may come immediately.
 */
export const RETRY_TICKS_MIN = 2;

/** Enters `term`, or stays in it, as a follower of `leader`. */
export function becomeFollower(state: RaftState, term: bigint, leader: string | undefined): void {
  assertInvariant(term >= state.term, () => `term ${term} is not below ${state.term}`);
  const isNew = term > state.term || state.role !== 'follower' || leader !== state.leader;
  if (term > state.term) enterTerm(state, term, undefined);
  state.role = 'follower';
  state.leader = leader;
  if (leader !== undefined) state.termLeader = leader;
  state.tally = undefined;
  state.leading = undefined;
  restartElectionTimer(state);
  if (isNew) traceRole(state);
}

/**
 * Enters a term with the given vote. Everything else that belonged to the old term is dropped
 * (§3.3).
 */
export function enterTerm(state: RaftState, term: bigint, vote: string | undefined): void {
  state.term = term;
  state.vote = vote;
  state.termLeader = undefined;
  state.leading = undefined;
  state.deferred.clear();
}

/**
 * Whether this member refuses votes because it heard from a leader within its lease
 * (§6.2). A leader always hears itself.
 */
export function isLeaderFresh(state: RaftState): boolean {
  return state.leader !== undefined && state.electionElapsed < state.options.leaseTicks;
}

/**
 * Asks `to` for its pre-vote or vote, depending on this member's role.
 *
 * @param force - true if the leader (§3.10) or the caller ordered the campaign
 */
export function requestVote(state: RaftState, to: string, force = false): void {
  const { lastIndex, lastTerm } = state.journal.log;
  if (state.role === 'pre-candidate') {
    const next = successor(state.term, 'term');
    send(state, { type: 'pre-vote', ...head(state, to, next), lastIndex, lastTerm, force }, 'at-once');
  } else {
    send(state, { type: 'vote', ...head(state, to), lastIndex, lastTerm, force }, 'after-persist');
  }
}

/** Starts a new election timeout. It is random, so that members do not campaign together (§3.4). */
export function restartElectionTimer(state: RaftState): void {
  const { electionTicks, leaseTicks, random } = state.options;
  state.electionElapsed = 0;
  state.electionTimeout = (state.leader === undefined ? electionTicks : leaseTicks) + random(electionTicks);
}

/** A campaign met a rival, or cannot win. This member's next one follows after a few ticks, not a whole timeout. */
export function retrySoon(state: RaftState): void {
  const { electionTicks, random } = state.options;
  const wait = RETRY_TICKS_MIN + random(Math.ceil(electionTicks / 2));
  state.electionTimeout = Math.min(state.electionTimeout, state.electionElapsed + wait);
}

/** Ticks until one does more than count; see {@link Raft.quietTicks}. */
export function quietTicks({ options, leading, deferred, electionElapsed, electionTimeout }: RaftState): number {
  const due = deferred.size === 0 ? electionTimeout : Math.min(electionTimeout, options.leaseTicks);
  const left =
    leading === undefined
      ? due - electionElapsed
      : Math.min(options.heartbeatTicks - leading.heartbeatElapsed, options.leaseTicks - electionElapsed);
  return Math.max(1, left);
}

/** Traces a new role, term or leader. */
export function traceRole(state: RaftState): void {
  const { role, term, leader } = state;
  state.trace?.({ type: 'become', role, term, leader });
}
