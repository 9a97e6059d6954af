/**
 * How a member answers requests for its vote (dissertation §3.4, §3.6.1) and for its pre-vote
 * (§9.6). It grants neither while it still hears from its leader (§4.2.3, §6.2).
 *
 * When a leader's connections are reset, all other members campaign at the same moment. They must
 * not split the vote. So rival pre-candidates of the same term are ordered by (last term, last
 * index, name), and the lower one withdraws. This order affects no real vote, so safety does not
 * depend on it.
 */
import type { VoteReply, VoteRequest } from './message.js';
import { becomeFollower, isLeaderFresh, requestVote, retrySoon, traceRole } from './roles.js';
import { head, type RaftState, send } from './state.js';

/**
 * Forgets the leader. This member no longer refuses votes because of it, and answers the pre-votes
 * that waited.
 */
export function forgetLeader(state: RaftState): void {
  state.leader = undefined;
  // The rest of the lease is void, so only the random part and one election timeout are left.
  state.electionTimeout -= state.options.leaseTicks - state.options.electionTicks;
  traceRole(state);
  answerDeferred(state);
}

/**
 * Answers a pre-vote, or lets it wait. Term and vote do not change. At most, this member ends its
 * own rival campaign, or begins one sooner.
 */
export function handlePreVote(state: RaftState, message: VoteRequest): void {
  // A leader that campaigns has given up its lease.
  if (message.from === state.leader && message.term > state.term) forgetLeader(state);
  if (isLeaderFresh(state) && !message.force) {
    // Do not refuse, but wait: this member may also lose the leader in the next moment, and then
    // grant the pre-vote.
    state.deferred.set(message.from, message);
    return;
  }
  const isRival = state.role === 'pre-candidate' && message.term === state.term + 1n;
  if (isRival && outranks(state, message)) {
    // The rival may have missed this member's request. When it receives the request, it withdraws.
    requestVote(state, message.from);
    return;
  }
  const granted = (message.term > state.term || mayVoteFor(state, message.from)) && isLogUpToDate(state, message);
  if (granted && isRival) {
    becomeFollower(state, state.term, undefined);
    retrySoon(state);
  }
  if (granted) {
    // A member whose disk hangs never gives the vote. Its pre-votes would let a candidate that cannot win
    // begin term after term, and each term restarts the timers of those who could.
    const departure = state.journal.durableTerm < state.term ? 'after-persist' : 'at-once';
    send(state, { type: 'pre-vote-reply', ...head(state, message.from, message.term), granted }, departure);
  } else {
    refuseVote(state, 'pre-vote-reply', message.from);
    // A forced campaign with a short log deposes the leader, and loses. Those who refused it need not wait for a winner.
    if (message.term > state.term && state.vote === undefined && state.leader === undefined) retrySoon(state);
  }
}

/**
 * Answers a vote request. A member gives one vote in a term, to the first candidate that qualifies
 * (§3.4).
 */
export function handleVote(state: RaftState, message: VoteRequest): void {
  if (message.term !== state.term || !mayVoteFor(state, message.from) || !isLogUpToDate(state, message)) {
    refuseVote(state, 'vote-reply', message.from);
    return;
  }
  state.vote = message.from;
  state.electionElapsed = 0;
  const { term, from, lastIndex, lastTerm } = message;
  state.trace?.({ type: 'vote', term, candidate: from, lastIndex, lastTerm });
  send(state, { type: 'vote-reply', ...head(state, from), granted: true }, 'after-persist');
}

/** Answers the pre-votes that waited because the leader was alive, if it is now lost. */
export function answerDeferred(state: RaftState): void {
  if (state.deferred.size === 0 || isLeaderFresh(state)) return;
  const waiting = [...state.deferred.values()];
  state.deferred.clear();
  for (const message of waiting) handlePreVote(state, message);
}

function refuseVote(state: RaftState, type: VoteReply['type'], to: string): void {
  send(state, { type, ...head(state, to), granted: false }, 'term-durable');
}

function mayVoteFor(state: RaftState, candidate: string): boolean {
  return state.vote === candidate || (state.vote === undefined && state.leader === undefined);
}

function isLogUpToDate(state: RaftState, message: VoteRequest): boolean {
  return state.journal.log.isUpToDate(message.lastIndex, message.lastTerm);
}

/** Whether this pre-candidate ranks above its rival. There is never a tie, because names differ. */
function outranks(state: RaftState, rival: VoteRequest): boolean {
  const { lastIndex, lastTerm } = state.journal.log;
  if (lastTerm !== rival.lastTerm) return lastTerm > rival.lastTerm;
  if (lastIndex !== rival.lastIndex) return lastIndex > rival.lastIndex;
  return state.options.name > rival.from;
}
