export { type CrashOutcome, KEEPS_UNSYNCED, LOSES_UNSYNCED, MemoryDisk } from './memory-disk.js';
export { memoryStore } from './memory-store.js';
