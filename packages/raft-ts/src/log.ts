/**
 * The log in memory: a snapshot and the entries after it (dissertation §3.5, §5.1).
 *
 * Invariants: indexes are contiguous from `snapshot.index + 1`. Terms never fall along the log.
 * Nothing at or below the snapshot is kept. The log knows nothing about disks. {@link Journal} owns
 * it, is the only one to change it, and records which part is durable.
 */

import { assertInvariant } from './errors.js';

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

/** The beginning of a log without compacted entries. */
export const NO_SNAPSHOT: Snapshot = { index: 0n, term: 0n, data: new Uint8Array(0) };

/** One member's log. */
export class RaftLog {
  #snapshot: Snapshot;
  #entries: Entry[];
  #lastIndex: bigint;
  #lastTerm: bigint;

  /** @param entries - must follow the snapshot without a gap */
  constructor(snapshot: Snapshot | undefined, entries: readonly Entry[]) {
    this.#snapshot = snapshot ?? NO_SNAPSHOT;
    this.#entries = [];
    this.#lastIndex = this.#snapshot.index;
    this.#lastTerm = this.#snapshot.term;
    this.append(entries);
  }

  /** Replaces the compacted entries. Index and term are 0 if none are compacted. */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** The first index after the snapshot. */
  get firstIndex(): bigint {
    return this.#snapshot.index + 1n;
  }

  get lastIndex(): bigint {
    return this.#lastIndex;
  }

  get lastTerm(): bigint {
    return this.#lastTerm;
  }

  entryAt(index: bigint): Entry | undefined {
    if (index <= this.#snapshot.index || index > this.#lastIndex) return undefined;
    return this.#entries[Number(index - this.#snapshot.index) - 1];
  }

  /**
   * The term at `index`, which may be the snapshot's own index. Undefined if the entry is
   * compacted, or is not in the log yet.
   */
  termAt(index: bigint): bigint | undefined {
    if (index === this.#lastIndex) return this.#lastTerm;
    if (index === this.#snapshot.index) return this.#snapshot.term;
    return this.entryAt(index)?.term;
  }

  /**
   * The entries from `from` to `to`, including both. Both must be in the log. Empty if `from` is
   * above `to`.
   */
  slice(from: bigint, to: bigint): readonly Entry[] {
    if (from > to) return [];
    assertInvariant(from >= this.firstIndex && to <= this.#lastIndex, () => `slice ${from}..${to} is inside the log`);
    const start = Number(from - this.firstIndex);
    return this.#entries.slice(start, start + Number(to - from) + 1);
  }

  /**
   * The entries from `from` up to `to`, with at most `bytesMax` bytes of data in total. The first
   * entry is always included.
   */
  sliceBytes(from: bigint, bytesMax: number, to = this.#lastIndex): readonly Entry[] {
    if (from > to) return [];
    assertInvariant(from >= this.firstIndex && to <= this.#lastIndex, () => `slice ${from}..${to} is inside the log`);
    const start = Number(from - this.firstIndex);
    const stop = start + Number(to - from) + 1;
    let end = start;
    for (let bytes = 0; end < stop; end += 1) {
      bytes += this.#entries[end]?.data.length ?? 0;
      if (bytes > bytesMax && end > start) break;
    }
    return this.#entries.slice(start, end);
  }

  /**
   * Whether a candidate's log is at least as up-to-date as this one (§3.6.1). The higher last term
   * wins. If the last terms are equal, the longer log wins.
   */
  isUpToDate(lastIndex: bigint, lastTerm: bigint): boolean {
    return lastTerm > this.#lastTerm || (lastTerm === this.#lastTerm && lastIndex >= this.#lastIndex);
  }

  /**
   * The highest index up to `index` whose term is at most `term`. This is the best guess for the
   * last entry that two logs share. Leader and follower both use it, so a refused append costs one
   * round trip for each term, not for each entry. Below the snapshot, terms are no longer known, so
   * `index` itself is returned.
   */
  lastIndexOfTermAtMost(index: bigint, term: bigint): bigint {
    if (index < this.#snapshot.index) return index;
    let position = Number((index < this.#lastIndex ? index : this.#lastIndex) - this.#snapshot.index);
    for (; position > 0; position -= 1) {
      if ((this.#entries[position - 1]?.term ?? 0n) <= term) break;
    }
    return this.#snapshot.index + BigInt(position);
  }

  /** Total data of the entries after `index`, in bytes. */
  bytesAfter(index: bigint): number {
    let bytes = 0;
    for (const entry of this.slice(index + 1n, this.#lastIndex)) bytes += entry.data.length;
    return bytes;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assertInvariant(entry.index === this.#lastIndex + 1n, () => `entry ${entry.index} follows ${this.#lastIndex}`);
      assertInvariant(
        entry.term >= this.#lastTerm,
        () => `term ${entry.term} at ${entry.index} is not below ${this.#lastTerm}`,
      );
      this.#entries.push(entry);
      this.#lastIndex = entry.index;
      this.#lastTerm = entry.term;
    }
  }

  /** Removes the entries from `from` on. */
  truncate(from: bigint): void {
    assertInvariant(
      from >= this.firstIndex && from <= this.#lastIndex,
      () => `truncation at ${from} is inside the log`,
    );
    this.#entries.length = Number(from - this.firstIndex);
    this.#setLast();
  }

  /**
   * Forgets the entries up to `index`, which must be in the log. `data` is the caller's state at
   * `index` and replaces them.
   */
  compact(index: bigint, data: Uint8Array): void {
    const term = this.termAt(index);
    assertInvariant(term !== undefined && index >= this.firstIndex, () => `compaction at ${index} is inside the log`);
    this.#entries = this.#entries.slice(Number(index - this.#snapshot.index));
    this.#snapshot = { index, term, data };
    this.#setLast();
  }

  /** Replaces the whole log by a snapshot. */
  restore(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#entries = [];
    this.#setLast();
  }

  #setLast(): void {
    const last = this.#entries.at(-1);
    this.#lastIndex = last?.index ?? this.#snapshot.index;
    this.#lastTerm = last?.term ?? this.#snapshot.term;
  }
}
