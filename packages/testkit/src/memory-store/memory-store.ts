/**
 * The store on a simulated disk, for tests and the simulator. The log, its format and its recovery
 * are the same as on files.
 */
import {
  createLog,
  type DurableLog,
  type LogOptions,
  type LogRecord,
  openLog,
  readLog,
  type StoreIdentity,
  type StoreInspection,
} from '@quorumsign/home/store';
import { MemoryDisk } from './memory-disk.js';

/**
 * One store and the disk it is on. The methods are those of `node-store.ts`, without the directory.
 */
export interface MemoryStore {
  readonly disk: MemoryDisk;
  /** @param storeId - 16 bytes; random in production, from the seed in a simulation */
  create(
    identity: StoreIdentity,
    records: readonly LogRecord[],
    storeId: Uint8Array,
    options?: LogOptions,
  ): Promise<void>;
  open(identity: StoreIdentity, options?: LogOptions): Promise<DurableLog>;
  read(): Promise<StoreInspection>;
}

/**
 * A store on `disk`. Options have the same defaults as on files. A simulation of many stores should
 * use a small `segmentBytes`.
 */
export function memoryStore(disk = new MemoryDisk()): MemoryStore {
  return {
    disk,
    async create(identity, records, storeId, options = {}) {
      const directory = disk.lock();
      try {
        await createLog(directory, { ...options, identity, storeId, records });
      } finally {
        await directory.close();
      }
    },
    async open(identity, options = {}) {
      const directory = disk.lock();
      try {
        return await openLog(directory, identity, options);
      } catch (error) {
        await directory.close();
        throw error;
      }
    },
    read: () => readLog(disk.reader()),
  };
}
