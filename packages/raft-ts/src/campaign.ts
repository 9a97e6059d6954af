/**
 * Campaigns (dissertation §3.4), with pre-vote (§9.6), and campaigns that the leader orders
 * (§3.10).
 *
 * A campaign begins with a pre-vote, which changes no term on any member. With a quorum
 * of pre-votes, the member enters the next term and votes for itself. Its vote requests wait until
 * this vote is on disk. Only then does its own vote count.
 */
import { assertInvariant, RaftError } from './errors.js';
import type { VoteReply } from './message.js';
import { VoteTally } from './quorum.js';
import { startLeading } from './replication.js';
import {
  becomeFollower,
  enterTerm,
  RETRY_TICKS_MIN,
  requestVote,
  restartElectionTimer,
  retrySoon,
  traceRole,
} from './roles.js';
import type { RaftState } from './state.js';
import { successor } from './uint63.js';
import { answerDeferred } from './voting.js';

/**
 * Begins a campaign that nobody ordered. It asks the other members whether this member could win an
 * election, which disturbs nobody (§9.6).
 */
export function startCampaign(state: RaftState): void {
  assertInvariant(state.role !== 'leader', 'a leader does not campaign');
  state.role = 'pre-candidate';
  state.leader = undefined;
  state.tally = new VoteTally(state.options.members);
  restartElectionTimer(state);
  traceRole(state);
  record(state, state.options.name, true);
  if (state.role !== 'pre-candidate') return;
  for (const peer of state.options.peers) requestVote(state, peer);
  answerDeferred(state);
}

/**
 * Enters the next term and votes for itself (§3.4).
 *
 * @param force - true if the leader (§3.10) or the caller ordered the campaign
 */
export function startVote(state: RaftState, force: boolean): void {
  assertInvariant(state.role !== 'leader', 'a leader does not campaign');
  enterTerm(state, successor(state.term, 'term'), state.options.name);
  state.role = 'candidate';
  state.leader = undefined;
  state.tally = new VoteTally(state.options.members);
  restartElectionTimer(state);
  traceRole(state);
  for (const peer of state.options.peers) requestVote(state, peer, force);
}

/** Called when a write is done. Counts this member's own vote if term and vote are now on disk. */
export function countOwnVote(state: RaftState): void {
  const { role, tally, term, options } = state;
  if (role !== 'candidate' || tally?.hasGranted(options.name) !== false) return;
  if (state.journal.isVoteDurable(term, options.name)) record(state, options.name, true);
}

/** Asks `peer` for its vote again, if a campaign is under way and `peer` has not granted yet. */
export function askAgain(state: RaftState, peer: string): void {
  if (state.options.peers.includes(peer) && state.tally?.hasGranted(peer) === false) requestVote(state, peer);
}

/** Counts an answer to the current campaign. Late answers to other campaigns have no effect. */
export function handleVoteReply(state: RaftState, message: VoteReply): void {
  if (message.type === 'pre-vote-reply') {
    if (state.role !== 'pre-candidate') return;
    if (message.granted && message.term !== state.term + 1n) return;
    record(state, message.from, message.granted);
    return;
  }
  // The term is this member's own. `step` has already handled older and newer ones.
  if (state.role !== 'candidate') return;
  // A refused vote may mean that a rival campaigns in the same term. After a split vote, do not
  // wait a whole timeout.
  if (!message.granted) retrySoon(state);
  record(state, message.from, message.granted);
}

function record(state: RaftState, name: string, granted: boolean): void {
  const { tally } = state;
  assertInvariant(tally !== undefined, 'a campaign has a tally');
  tally.record(name, granted);
  const result = tally.result();
  if (result === 'pending') return;
  if (result === 'won') {
    if (state.role === 'pre-candidate') startVote(state, false);
    else lead(state);
    return;
  }
  const timeout = state.electionTimeout - state.electionElapsed;
  becomeFollower(state, state.term, undefined);
  state.electionTimeout = Math.min(state.electionTimeout, Math.max(timeout, RETRY_TICKS_MIN));
}

function lead(state: RaftState): void {
  // A leader needs its own vote, and that vote counts only when it is on disk. So the term of all
  // its messages is durable.
  if (state.tally?.hasGranted(state.options.name) !== true) return;
  const { name } = state.options;
  const isOnly = state.termLeader === undefined;
  if (!isOnly)
    throw new RaftError({ code: 'TWO_LEADERS', term: state.term, leader: name, other: `${state.termLeader}` });
  state.role = 'leader';
  state.leader = name;
  state.termLeader = name;
  state.tally = undefined;
  state.electionElapsed = 0;
  traceRole(state);
  startLeading(state);
}
