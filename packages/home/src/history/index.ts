export { refusalCode } from '../migrate/old-fields.js';
export { appendAct, recentActs, verifyActs } from './acts.js';
export {
  ACT_TEXT_MAX,
  type Act,
  type ActEntry,
  type ActEvent,
  actSchema,
  givenActSchema,
  type HistoryEntry,
  type HistoryEvent,
  historyEntrySchema,
  isRequest,
  type RequestEvent,
} from './event.js';
export { findBefore, findHeight, type Span } from './find-height.js';
export { lastSignedOfEach } from './last-signed.js';
export { checkLine, type OnNewer } from './newer.js';
export { historyBegin, parseEntry, readHistory, verifyHistory } from './reader.js';
export { historyName } from './segments.js';
export { HistoryTail, type Line, type Place } from './tail.js';
export { HistoryWriter } from './writer.js';
