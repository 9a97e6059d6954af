/**
 * A cosigner's disk, as the shell sees the store. Batches become durable in order, or fail for
 * good.
 *
 * There are two kinds. `RecordDisk` keeps or loses whole batches of records. It is as bad as the
 * store's contract allows. `StoreDisk` is the real store with its format and recovery. It runs on
 * the simulated blocks of `@quorumsign/home/store`, where batches tear and bits flip.
 */

import type { CoreRecord, CoreStore } from '@quorumsign/core';

/** The faults that a disk has now. */
export interface DiskHealth {
  /** Added to every sync, ms. */
  slowMs: number;
  /** The next sync fails, once. The process must then end. */
  failsNext: boolean;
  full: boolean;
  /** The disk reports batches as synced that are not. A loss of power then loses them. */
  lies: boolean;
}

export interface OpenDisk {
  readonly position: CoreStore;
  readonly records: readonly CoreRecord[];
  /** `done` is called once: without an error when the records survive a loss of power. */
  append(records: readonly CoreRecord[], done: (error: Error | undefined) => void): void;
  snapshotDue(): boolean;
  snapshot(records: readonly CoreRecord[], done: (error: Error | undefined) => void): void;
}

export interface Disk {
  readonly health: DiskHealth;
  /**
   * @param opened - called once, later or at once; an error means that the process must not start
   *   on this disk
   */
  open(opened: (disk: OpenDisk | Error) => void): void;
  /** The process is gone, but the machine goes on. */
  kill(): void;
  losePower(): void;
  /**
   * Flips a bit on the disk. Only the next opening reads it.
   *
   * @returns what was changed, in words
   */
  rot(): string | undefined;
  /** Sets the records with which the store begins. To be called before the first opening. */
  begin(records: readonly CoreRecord[]): void;
  /**
   * Replaces everything on the disk with a new store. `replaced`: an operator made it. `emptied`:
   * the volume was empty when the cosigner was started on it.
   */
  renew(records: readonly CoreRecord[], cause: 'replaced' | 'emptied'): void;
  /**
   * A copy of everything on the disk, to be restored later or given to a clone; undefined if this
   * disk cannot be copied.
   */
  image(): unknown;
  restore(image: unknown): void;
}

export function healthy(): DiskHealth {
  return { slowMs: 0, failsNext: false, full: false, lies: false };
}
