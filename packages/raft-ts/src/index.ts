export { RaftError, type RaftErrorCode } from './errors.js';
export type { Entry, Snapshot } from './log.js';
export type { Message, MessageType } from './message.js';
export { MEMBERS_MAX, type RaftOptions } from './options.js';
export { createRaft } from './raft.js';
export { formatTraceEvent, type TraceEvent } from './trace.js';
export type { HardState, ProposeResult, Raft, Ready, RestoredState, Role, SoftState } from './types.js';
export { UINT63_MAX } from './uint63.js';
