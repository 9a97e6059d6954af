/**
 * The messages of the protocol. They are plain data. The caller delivers them, and the receiver
 * must know for certain who sent them.
 */
import type { Entry, Snapshot } from './entry.js';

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
