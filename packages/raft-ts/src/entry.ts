/** Log entries, and the snapshots that replace them. */

import type { Configuration } from './configuration.js';

/**
 * `normal` entries contain the caller's data. `config` entries change the configuration, and
 * `proposeConfigChange` makes them.
 */
export type EntryKind = 'normal' | 'config';

/**
 * One replicated log entry. An empty `data` is the no-op that a leader appends when its term starts
 * (§6.4).
 */
export interface Entry {
  readonly index: bigint;
  readonly term: bigint;
  readonly data: Uint8Array;
  /**
   * `normal` if absent, as in logs that are older than config entries. Store and send this field
   * with the entry.
   */
  readonly kind?: EntryKind;
}

/** Replaces the log up to and including `index`. `data` is the caller's state there (§5.1). */
export interface Snapshot {
  readonly index: bigint;
  readonly term: bigint;
  readonly data: Uint8Array;
  /**
   * The configuration in effect at `index`. Snapshots from before membership changes existed have
   * none. Then the voters are `options.members`.
   */
  readonly configuration?: Configuration;
}
