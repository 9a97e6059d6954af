/**
 * A simulated disk that holds one store. It is the in-memory implementation of a directory, for
 * tests and for the simulation of whole clusters.
 *
 * On purpose it can do the worst that real disks do. It loses unsynced writes or keeps any part of
 * them, forgets renames, flips bits and runs full. It fails a sync and then shows data that it does
 * not have. Each operation passes a gate. There the owner can let it fail, or cut the power. The
 * disk also watches its user: it notes each write over a synced block in `rewrites`. It has no
 * randomness and no time of its own. The owner provides both.
 */
import { Problem } from '@quorumsign/base';
import type { BlockDirectory, ReadableDirectory } from '@quorumsign/home/store';
import type { StorePlace } from './memory-directory.js';
import { type DiskAccess, type DiskOperation, type GateVerdict, MemoryDirectory } from './memory-directory.js';
import type { ByteRange, MemoryInode, UnsyncedWrite } from './memory-inode.js';
import { MemoryNames, type UnsyncedName } from './memory-names.js';

/** What a crash leaves of the changes that were not synced. */
export interface CrashOutcome {
  /**
   * The parts of a write that reached the medium. Of a torn write these are some parts, in any
   * blocks.
   */
  readonly keep: (write: UnsyncedWrite) => readonly ByteRange[];
  /** Whether a change of names reached the medium. */
  readonly keepName: (change: UnsyncedName) => boolean;
}

/** Options of a simulated disk. */
export interface MemoryDiskOptions {
  /** Bytes that all files together may take; default unlimited. */
  readonly capacityBytes?: number;
  /** Decides about each operation. By default all are performed. */
  readonly gate?: (operation: DiskOperation) => GateVerdict;
  /**
   * Runs `run` later, never at once. A simulator adds the disk's latency here. Default: the next
   * microtask.
   */
  readonly schedule?: (operation: DiskOperation, run: () => void) => void;
}

/** Nothing that was not synced survives. */
export const LOSES_UNSYNCED: CrashOutcome = { keep: () => [], keepName: () => false };

/** Everything survives, as if only the process died. */
export const KEEPS_UNSYNCED: CrashOutcome = {
  keep: ({ lengthBytes }) => [{ start: 0, end: lengthBytes }],
  keepName: () => true,
};

/** The disk. Its content outlives the logs that are opened on it. */
export class MemoryDisk {
  /** Places where a synced block was written again. Empty as long as the log keeps its rule. */
  readonly rewrites: StorePlace[] = [];
  gate: (operation: DiskOperation) => GateVerdict;
  capacityBytes: number;
  readonly #schedule: (operation: DiskOperation, run: () => void) => void;
  readonly #names = new MemoryNames();
  #operations = 0;
  /**
   * Raised at each crash. So a directory that was opened before the crash never acts or answers
   * again.
   */
  #generation = 0;
  #halted = false;
  #locked = false;

  constructor(options: MemoryDiskOptions = {}) {
    this.gate = options.gate ?? (() => 'perform');
    this.capacityBytes = options.capacityBytes ?? Number.POSITIVE_INFINITY;
    this.#schedule = options.schedule ?? ((_operation, run) => queueMicrotask(run));
  }

  /** Number of operations so far. */
  get operations(): number {
    return this.#operations;
  }

  /** Takes the lock. @throws Problem `STORE_LOCKED` */
  lock(): BlockDirectory {
    if (this.#locked) throw new Problem('STORE_LOCKED', 'memory is held by another process');
    this.#locked = true;
    return new MemoryDirectory(this.#access(), () => {
      this.#locked = false;
    });
  }

  /** Reads without a lock. */
  reader(): ReadableDirectory {
    return new MemoryDirectory(this.#access(), () => {});
  }

  /**
   * The power fails and comes back. The lock is free. Of what was not synced, only what `outcome`
   * keeps is there.
   */
  losePower(outcome: CrashOutcome): void {
    this.killProcess();
    for (const inode of this.#names.inodes()) inode.losePower(outcome.keep);
    this.#names.losePower(outcome.keepName);
  }

  /**
   * The process dies and the machine goes on. The lock is free, and the page cache shows everything
   * that was written.
   */
  killProcess(): void {
    this.#generation += 1;
    this.#halted = false;
    this.#locked = false;
  }

  /** Names of the files. */
  files(): string[] {
    return this.#names.list().sort();
  }

  /** A copy of a file's content, as a reader sees it. */
  content(file: string): Uint8Array {
    return this.#inode(file).cache.slice();
  }

  /** Damages one bit, 0 to 7, of a file. */
  flipBit(file: string, offset: number, bit: number): void {
    this.#inode(file).flipBit(offset, bit);
  }

  /** Cuts a file to `sizeBytes`. */
  truncate(file: string, sizeBytes: number): void {
    this.#inode(file).truncate(sizeBytes);
  }

  #inode(file: string): MemoryInode {
    const inode = this.#names.get(file);
    if (inode === undefined) {
      throw new Problem('STORE_IO', `open of ${file} failed (no such file)`);
    }
    return inode;
  }

  #access(): DiskAccess {
    const generation = this.#generation;
    return {
      names: this.#names,
      inode: (file) => this.#inode(file),
      isFull: (sizeBytes) => this.#usedBytes() + sizeBytes > this.capacityBytes,
      noteRewrite: (place) => this.rewrites.push(place),
      perform: (kind, file, run) => {
        if (this.#halted || generation !== this.#generation) return;
        const operation = { index: this.#operations, kind, file };
        this.#operations += 1;
        const verdict = this.gate(operation);
        if (verdict === 'lose-power') {
          this.#halted = true;
          return;
        }
        this.#schedule(operation, () => {
          if (!this.#halted && generation === this.#generation) run(verdict);
        });
      },
    };
  }

  #usedBytes(): number {
    let bytes = 0;
    for (const inode of this.#names.inodes()) bytes += inode.cache.length;
    return bytes;
  }
}
