/**
 * This cosigner's marks: for each chain the highest height, round and step for which it released a
 * share (or was about to).
 *
 * There are two views. `latest` includes marks whose sync is still under way. It judges requests
 * and goes into reports. `durable` has only the marks on disk. A share waits until its mark is
 * there.
 *
 * A mark only rises. Moving a mark down is an impossible state, and stops the process. Only a
 * mistyped floor can be taken back, and never below the mark that it covers (`holds/record-keeper.ts`).
 */

import { compareHrs, equalBytes, type MarkRecord, type ParsedSignBytes } from '@quorumsign/sign-state';
import { impossible } from '../errors.js';

export class Marks {
  readonly #latest = new Map<string, MarkRecord>();
  readonly #durable = new Map<string, MarkRecord>();

  /** @param restored - marks read back from disk */
  constructor(restored: readonly MarkRecord[]) {
    for (const mark of restored) {
      this.#latest.set(mark.chainId, mark);
      this.#durable.set(mark.chainId, mark);
    }
  }

  latest(chainId: string): MarkRecord | undefined {
    return this.#latest.get(chainId);
  }

  durable(chainId: string): MarkRecord | undefined {
    return this.#durable.get(chainId);
  }

  all(): readonly MarkRecord[] {
    return [...this.#latest.values()];
  }

  /** Moves the mark in memory. Its record must get into the batch of the same step. */
  move(mark: MarkRecord): void {
    const before = this.#latest.get(mark.chainId);
    if (before !== undefined && compareHrs(mark, before) <= 0) {
      throw impossible(`a mark of ${mark.chainId} would fall from height ${before.height} to ${mark.height}`);
    }
    this.#latest.set(mark.chainId, mark);
  }

  /** Puts a lower mark in the place of a floor. */
  lower(mark: MarkRecord): void {
    if (this.#latest.get(mark.chainId)?.signBytes !== undefined)
      throw impossible(`a signed message of ${mark.chainId} would be forgotten`);
    this.#latest.set(mark.chainId, mark);
  }

  /** The record of `mark` is synced. */
  persisted(mark: MarkRecord): void {
    this.#durable.set(mark.chainId, mark);
  }

  /** Whether the mark on disk is exactly this message: the condition for its share to leave. */
  isDurably(signBytes: ParsedSignBytes): boolean {
    const mark = this.#durable.get(signBytes.chainId);
    return mark?.signBytes !== undefined && equalBytes(mark.signBytes.bytes, signBytes.bytes);
  }
}
