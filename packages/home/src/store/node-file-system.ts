/**
 * The part of node:fs that the store uses. It is a parameter, so that a test can make operations on
 * real files fail.
 */
import type * as fs from 'node:fs';

/** What `node:fs` provides. Signatures wait for `write` and `fdatasync`. */
export interface NodeFileSystem {
  readonly write: (
    fd: number,
    bytes: Uint8Array,
    offset: number,
    length: number,
    position: number,
    done: (error: NodeJS.ErrnoException | null, written: number) => void,
  ) => void;
  readonly fdatasync: (fd: number, done: (error: NodeJS.ErrnoException | null) => void) => void;
  readonly promises: Pick<typeof fs.promises, 'open' | 'readdir' | 'readFile' | 'rename' | 'stat' | 'unlink' | 'mkdir'>;
}

/**
 * How a write is made durable: in the same call by a flag of the open file, or by a second call.
 */
export type SyncMode = 'dsync' | 'fdatasync';
