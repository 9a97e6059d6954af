/**
 * All that the log needs from a disk: a locked directory of preallocated files.
 *
 * There are two implementations: one on node:fs (`node-directory.ts`) and one in memory with faults
 * (`memory-disk.ts`). All code above this interface is the same for both, including recovery.
 *
 * Each method that fails rejects (or calls back) with a {@link Problem} `STORE_FULL`,
 * `STORE_SYNC_FAILED` or `STORE_IO`.
 */

import type { Problem } from '@quorumsign/base';

/**
 * The unit in which batches are laid out. Two batches never share a block, so a torn write cannot
 * touch an older batch.
 */
export const BLOCK_BYTES = 4096;

/** A file of fixed length, open for writing. */
export interface BlockFile {
  readonly name: string;
  readonly sizeBytes: number;
  /**
   * Writes `bytes[start..end)` at `position` and syncs it. Then calls `done` once, with the error
   * if there was one, and never before this method returns. The bytes must not change until then.
   * It takes a callback, because each signature waits for this one call.
   */
  writeDurably(bytes: Uint8Array, start: number, end: number, position: number, done: WriteDone): void;
  close(): Promise<void>;
}

/** Called once: when the bytes are durable, or with the reason why that is not known. */
export type WriteDone = (error: Problem | undefined) => void;

/** Only reading, which is all that the inspection of a store needs. */
export interface ReadableDirectory {
  /** The directory's name, for messages. */
  readonly path: string;
  /**
   * Names of the plain files, in any order. Fails with `STORE_MISSING` if there is no such
   * directory.
   */
  list(): Promise<readonly string[]>;
  /** The whole of one file. */
  readAll(name: string): Promise<Uint8Array>;
}

/** A directory under an exclusive lock, until `close`. */
export interface BlockDirectory extends ReadableDirectory {
  open(name: string): Promise<BlockFile>;
  /**
   * Creates a file of `sizeBytes` zeros. Its length and zeros are synced, but its name is not until
   * `sync`. Refuses a name that exists.
   */
  create(name: string, sizeBytes: number): Promise<BlockFile>;
  /** Renames atomically; durable only after `sync`. */
  rename(from: string, to: string): Promise<void>;
  /** Removes a name; durable only after `sync`. */
  remove(name: string): Promise<void>;
  /** Makes created, renamed and removed names durable. */
  sync(): Promise<void>;
  /** Whether the path still leads to this directory. Somebody may have removed or replaced it. */
  isInPlace(): Promise<boolean>;
  /** Releases the lock. */
  close(): Promise<void>;
}

/** For bytes that outlive the file's. The `slice` of a Node `Buffer` is a view, and keeps it all in memory. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}
