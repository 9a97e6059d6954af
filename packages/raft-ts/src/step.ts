/**
 * The first checks for every message: is it for this member, and what does its term say
 * (dissertation §3.3)? A newer term makes this member a follower. A leader or candidate of an older
 * term gets a reply, so that it learns the newer term. After that, the message goes to the function
 * for its type.
 */
import { handleVoteReply, startVote } from './campaign.js';
import { RaftError } from './errors.js';
import { handleAppend, handleHeartbeat, handleSnapshot } from './following.js';
import {
  type AppendMessage,
  type HeartbeatMessage,
  isPlausible,
  type Message,
  type SnapshotMessage,
} from './message.js';
import { handleAppendReply, handleHeartbeatReply } from './replication.js';
import { becomeFollower, isLeaderFresh } from './roles.js';
import { head, type RaftState, send } from './state.js';
import { traceMessage } from './trace.js';
import { successor } from './uint63.js';
import { handlePreVote, handleVote } from './voting.js';

/** Handles one message from a peer. */
export function step(state: RaftState, message: Message): void {
  const { name, peers } = state.options;
  const isForUs = message.to === name && peers.includes(message.from) && isPlausible(message);
  if (!isForUs || !state.acceptanceWindow.includes(message)) {
    state.ignored += 1;
    return;
  }
  state.trace?.({ type: 'receive', message: traceMessage(message) });
  // Pre-votes and their grants name a term that nobody has entered yet. They change no term (§9.6).
  if (message.type === 'pre-vote') {
    handlePreVote(state, message);
    return;
  }
  const isGrant = message.type === 'pre-vote-reply' && message.granted;
  // A refused pre-vote may come from a member in an older term.
  const isRefusal = message.type === 'pre-vote-reply' && !message.granted;
  if (message.term > state.term && !isGrant) {
    // This member has just heard from its leader. So the vote request comes from a member that was
    // cut off, and its term must not spread (§4.2.3).
    if (message.type === 'vote' && isLeaderFresh(state) && !message.force) return;
    becomeFollower(state, message.term, undefined);
  } else if (message.term < state.term && !isRefusal) {
    answerOldTerm(state, message);
    return;
  }
  dispatch(state, message);
}

function dispatch(state: RaftState, message: Message): void {
  const { leading } = state;
  switch (message.type) {
    case 'pre-vote':
      handlePreVote(state, message);
      return;
    case 'vote':
      handleVote(state, message);
      return;
    case 'pre-vote-reply':
    case 'vote-reply':
      handleVoteReply(state, message);
      return;
    case 'append':
      followLeader(state, message);
      handleAppend(state, message);
      return;
    case 'heartbeat':
      followLeader(state, message);
      handleHeartbeat(state, message);
      return;
    case 'snapshot':
      followLeader(state, message);
      handleSnapshot(state, message);
      return;
    case 'append-reply':
    case 'heartbeat-reply': {
      const progress = leading?.progress.get(message.from);
      if (leading === undefined || progress === undefined) return;
      progress.recentlyActive = true;
      if (message.type === 'append-reply') handleAppendReply(state, leading, message);
      else handleHeartbeatReply(state, leading, message);
      return;
    }
    case 'timeout-now':
      // The leader ordered this campaign, and it accepts no more proposals. So there is no
      // pre-vote, and the other members do not refuse because of that leader (§3.10).
      if (state.role !== 'leader') startVote(state, true);
      return;
  }
}

function followLeader(state: RaftState, message: AppendMessage | HeartbeatMessage | SnapshotMessage): void {
  const { term, termLeader } = state;
  if (termLeader !== undefined && termLeader !== message.from) {
    // One of the two leaders lies or is cloned. This member gives up the term, and the election of
    // the next term decides. If it stayed and refused both, it would have no leader for as long as
    // the true one leads.
    becomeFollower(state, successor(term, 'term'), undefined);
    throw new RaftError({ code: 'TWO_LEADERS', term, leader: termLeader, other: message.from });
  }
  if (state.role === 'follower' && state.leader === message.from) {
    state.electionElapsed = 0;
    return;
  }
  becomeFollower(state, state.term, message.from);
}

/**
 * A message of an older term has no effect. But a candidate or leader of that term learns the newer
 * term, or it could never rejoin (§9.6).
 */
function answerOldTerm(state: RaftState, message: Message): void {
  switch (message.type) {
    case 'vote':
      handleVote(state, message);
      return;
    case 'append':
    case 'heartbeat':
    case 'snapshot': {
      const body = { type: 'append-reply', ...head(state, message.from), index: 0n, accepted: false } as const;
      send(state, { ...body, hintIndex: 0n, hintTerm: 0n }, 'term-durable');
      return;
    }
    default:
      return;
  }
}
