/**
 * The messages of the protocol. They are plain data. The caller delivers them, and the receiver
 * must know for certain who sent them.
 */

import type { Entry, Snapshot } from './log.js';
import { isUint63 } from './uint63.js';

interface Addressed {
  readonly from: string;
  readonly to: string;
  readonly term: bigint;
}

/**
 * Every message of the protocol. `term` is the sender's current term. There is one exception: in
 * pre-votes and granted pre-vote replies, it is the term that the candidate asks for.
 */
export type Message =
  | (Addressed & {
      readonly type: 'pre-vote' | 'vote';
      readonly lastIndex: bigint;
      readonly lastTerm: bigint;
      /**
       * True if the leader (§3.10) or the caller ordered the campaign. Then no member refuses only
       * because it has just heard from a leader.
       */
      readonly force: boolean;
    })
  | (Addressed & { readonly type: 'pre-vote-reply' | 'vote-reply'; readonly granted: boolean })
  | (Addressed & {
      readonly type: 'append';
      readonly previousIndex: bigint;
      readonly previousTerm: bigint;
      readonly entries: readonly Entry[];
      readonly commit: bigint;
    })
  | (Addressed & {
      readonly type: 'append-reply';
      /**
       * If accepted: the highest index known to match. If refused: the `previousIndex` of the
       * append.
       */
      readonly index: bigint;
      readonly accepted: boolean;
      /**
       * Only in refusals: where the follower suggests to continue (index, and its term there). So
       * each term costs one round trip.
       */
      readonly hintIndex: bigint;
      readonly hintTerm: bigint;
    })
  | (Addressed & { readonly type: 'heartbeat'; readonly commit: bigint })
  | (Addressed & { readonly type: 'heartbeat-reply' })
  | (Addressed & { readonly type: 'snapshot'; readonly snapshot: Snapshot })
  | (Addressed & { readonly type: 'timeout-now' });

export type MessageType = Message['type'];

export type VoteRequest = Extract<Message, { readonly type: 'pre-vote' | 'vote' }>;
export type VoteReply = Extract<Message, { readonly type: 'pre-vote-reply' | 'vote-reply' }>;
export type AppendMessage = Extract<Message, { readonly type: 'append' }>;
export type AppendReply = Extract<Message, { readonly type: 'append-reply' }>;
export type HeartbeatMessage = Extract<Message, { readonly type: 'heartbeat' }>;
export type SnapshotMessage = Extract<Message, { readonly type: 'snapshot' }>;
export type HeartbeatReply = Extract<Message, { readonly type: 'heartbeat-reply' }>;

// Checks that a message is consistent in itself. The caller's decoder has already checked the
// types. `isPlausible` checks what only Raft knows: counters are at most 2^63-1, entries are
// contiguous, terms do not fall.
//
// An inconsistent message is ignored and counted. It does not throw, because a peer must not be
// able to stop this member with nonsense.

/** Whether the message's fields are consistent. */
export function isPlausible(message: Message): boolean {
  if (!isUint63(message.term)) return false;
  switch (message.type) {
    case 'pre-vote':
    case 'vote':
      return isUint63(message.lastIndex) && isUint63(message.lastTerm) && message.lastTerm < message.term;
    case 'append':
      return isAppendPlausible(message);
    case 'append-reply':
      return isUint63(message.index) && isUint63(message.hintIndex) && isUint63(message.hintTerm);
    case 'heartbeat':
      return isUint63(message.commit);
    case 'snapshot':
      return message.snapshot.term <= message.term && isSnapshotPlausible(message.snapshot);
    case 'heartbeat-reply':
    case 'pre-vote-reply':
    case 'vote-reply':
    case 'timeout-now':
      return true;
  }
}

function isSnapshotPlausible({ index, term }: Snapshot): boolean {
  return isUint63(index) && isUint63(term) && index > 0n && term > 0n;
}

function isAppendPlausible(message: AppendMessage): boolean {
  const { previousIndex, previousTerm, commit, entries } = message;
  if (!isUint63(previousIndex) || !isUint63(previousTerm) || !isUint63(commit)) return false;
  // Index 0 is before the log and has no term. Every entry has one.
  if ((previousIndex === 0n) !== (previousTerm === 0n)) return false;
  let lastIndex = previousIndex;
  let lastTerm = previousTerm;
  for (const { index, term } of entries) {
    if (!isUint63(index) || index !== lastIndex + 1n) return false;
    if (!isUint63(term) || term < lastTerm || term === 0n) return false;
    lastIndex = index;
    lastTerm = term;
  }
  return lastTerm <= message.term;
}
