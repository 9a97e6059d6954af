/** Log entries, and the snapshots that replace them. */

/**
 * One replicated log entry. An empty `data` is the no-op that a leader appends when its term starts
 * (§6.4).
 */
export interface Entry {
  readonly index: bigint;
  readonly term: bigint;
  readonly data: Uint8Array;
}

/** Replaces the log up to and including `index`. `data` is the caller's state there (§5.1). */
export interface Snapshot {
  readonly index: bigint;
  readonly term: bigint;
  readonly data: Uint8Array;
}
