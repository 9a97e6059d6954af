/**
 * The durable log. The safety rule depends on what is on disk before a share leaves this process.
 * So the log has a format of its own.
 *
 * A batch of records is one write and one sync, padded to whole 4 KiB blocks. A synced block is
 * never written again. Appends that arrive during a sync are grouped into the next batch. The log
 * does not interpret records: each is a type byte and a payload. To get its durable state, the
 * caller applies all recovered records in order, beginning with a snapshot.
 */

/**
 * One record. The caller chooses `type`, 1 to 255. The payload has at most `RECORD_BYTES_MAX`
 * bytes.
 */
export interface LogRecord {
  readonly type: number;
  readonly payload: Uint8Array;
}

/** Largest payload of one record: 16 MiB. The closings of the largest cluster need that. */
export const RECORD_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The log position of a cosigner's store: the store id and the number of synced batches. The number
 * never falls (`core/src/signing/README.md`, 'The rollback fence').
 */
export interface Position {
  /**
   * 16 random bytes, lower-case hex. Made by `createStore`, never by opening. Keep it secret: with
   * it the cosigner proves what it reported about its store.
   */
  readonly storeId: string;
  readonly batches: bigint;
}

/** The contents that opening found. */
export interface Recovered {
  /** The records of the newest complete snapshot and all later ones, in order. */
  readonly records: readonly LogRecord[];
  readonly position: Position;
  /**
   * The data that was cut from the end of the log, as a text for the operator; undefined if the log
   * ended cleanly.
   */
  readonly tornTail: string | undefined;
}

/**
 * An open log. After a failed write or sync, every later call rejects with the same error. The
 * process must then end (exit 3).
 */
export interface DurableLog {
  readonly recovered: Recovered;
  /** The last synced position. */
  position(): Position;
  /**
   * Queues records and resolves when they are synced. The records of one call are in one batch, so
   * a crash never splits them. Calls resolve in the order in which they were made. The bytes are
   * copied before the call returns.
   */
  append(records: readonly LogRecord[]): Promise<void>;
  /**
   * True when enough was written since the last snapshot, or when opening found many records.
   * The caller should then call {@link DurableLog.snapshot}.
   */
  snapshotDue(): boolean;
  /**
   * Replaces all earlier records by `records`, which must be the caller's whole durable state, with
   * all marks. Everything appended before this call becomes durable first. Older segments are
   * deleted only after the snapshot and its directory entry are synced. Appends made after this
   * call come after the snapshot.
   */
  snapshot(records: readonly LogRecord[]): Promise<void>;
  /**
   * Rejects with `STORE_GONE` if somebody removed or replaced the store. Writes would not notice
   * that, because the system keeps open files.
   */
  assertInPlace(): Promise<void>;
  /** Waits for what is queued, closes the log and releases the lock. */
  close(): Promise<void>;
}

/** Identity of a store, written when it is created and checked at every opening. */
export interface StoreIdentity {
  readonly cluster: string;
  readonly cosigner: string;
}
