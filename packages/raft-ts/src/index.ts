export type { Entry, Snapshot } from './entry.js';
export { RaftError, type RaftErrorCode, type RaftErrorDetail } from './errors.js';
export type {
  AppendMessage,
  AppendReply,
  HeartbeatMessage,
  HeartbeatReply,
  Message,
  MessageType,
  SnapshotMessage,
  VoteReply,
  VoteRequest,
} from './message.js';
export { MEMBERS_MAX, type RaftOptions } from './options.js';
export { createRaft } from './raft.js';
export type { Raft } from './raft-interface.js';
export { formatTraceEvent, type TraceEntry, type TraceEvent, type TraceMessage } from './trace.js';
export type {
  HardState,
  MemberProgress,
  ProposeResult,
  RaftStatus,
  Ready,
  RestoredState,
  Role,
  SoftState,
} from './types.js';
export { UINT63_MAX } from './uint63.js';
