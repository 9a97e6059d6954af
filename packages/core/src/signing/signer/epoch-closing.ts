/**
 * Whether this cosigner's epoch is closed. After an epoch is closed, this cosigner never releases a
 * share of it again.
 */

import type { Batches } from '../storage/batches.js';
import { closingRecord } from '../storage/records.js';

export class EpochClosing {
  readonly #batches: Batches;
  #change: string;

  /** @param restored - the change for which it was closed, as read back from disk; empty: open */
  constructor(batches: Batches, restored: string) {
    this.#batches = batches;
    this.#change = restored;
  }

  get isClosed(): boolean {
    return this.#change !== '';
  }

  /** The change for which it is closed, SHA-256 in hexadecimal; empty: open. */
  get change(): string {
    return this.#change;
  }

  /**
   * No share leaves after this call, whatever is under way.
   *
   * @param durable - called when it is on disk
   */
  close(change: string, durable: () => void): void {
    this.#change = change;
    this.#batches.write([closingRecord(change)]);
    this.#batches.waiting.callbacks.push(durable);
  }
}
