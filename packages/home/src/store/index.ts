export {
  BLOCK_BYTES,
  type BlockDirectory,
  type BlockFile,
  type ReadableDirectory,
  type WriteDone,
} from './block-directory.js';
export { type DurableLog, type LogRecord, RECORD_BYTES_MAX, type StoreIdentity } from './durable-log.js';
export { readLog, type StoreInspection } from './inspection.js';
export { APPEND_BYTES_MAX, type LogOptions } from './limits.js';
export { createLog, openLog } from './log-opening.js';
export { whileLocked } from './node-lock.js';
export { createStore, hasStore, openStore, readStore } from './node-store.js';
export { replaceStore } from './replace-store.js';
