/**
 * What a leader knows about one follower's log, and how much it may send (dissertation §3.5,
 * §10.2.1).
 *
 * - `probe`: the leader does not know yet where the logs agree. It sends one append at a time, and
 *   `next` only moves with a reply.
 * - `replicate`: the logs agree up to `match`. The leader sends appends without waiting for
 *   replies, up to a window.
 * - `snapshot`: the follower needs compacted entries. The leader sends no appends until the
 *   snapshot has arrived.
 *
 * Invariants: `match` is below `next`. While this leader leads, `match` only rises.
 */
import type { MemberProgress } from './types.js';
import { greater, lesser } from './uint63.js';

/** One follower, as its leader sees it. */
export class Progress {
  readonly name: string;
  readonly #inflightMax: number;
  /** The last index of every append that has no reply yet, ascending. */
  #inflight: bigint[] = [];
  #state: MemberProgress['state'] = 'probe';
  #match = 0n;
  #next: bigint;
  /** Index of a snapshot that may have arrived. 0 if there is none. */
  #snapshotIndex = 0n;
  /** Ticks since the snapshot was sent. */
  snapshotTicks = 0;
  /** Whether the follower has replied in the current term since the last check of the quorum. */
  recentlyActive = false;
  /** In `probe`: an append is under way, so the leader waits for the reply. */
  probeSent = false;
  /**
   * In `replicate`: the follower has answered a heartbeat, but its log is behind. So the leader
   * must send an append, even an empty one.
   */
  probeDue = false;
  /** The highest commit index that the leader has sent to it in an append. */
  commitSent = 0n;

  /** @param next - first index to send */
  constructor(name: string, next: bigint, inflightMax: number) {
    this.name = name;
    this.#next = next;
    this.#inflightMax = inflightMax;
  }

  get state(): MemberProgress['state'] {
    return this.#state;
  }

  get match(): bigint {
    return this.#match;
  }

  get next(): bigint {
    return this.#next;
  }

  /** Whether entries may be sent now. */
  canSend(): boolean {
    switch (this.#state) {
      case 'probe':
        return !this.probeSent;
      case 'replicate':
        return this.#inflight.length < this.#inflightMax;
      case 'snapshot':
        return false;
    }
  }

  /** An append of `entries` entries was sent. `last` is the index of its last entry. */
  sent(last: bigint, entries: number): void {
    this.probeDue = false;
    if (this.#state === 'probe') this.probeSent = true;
    if (this.#state !== 'replicate' || entries === 0) return;
    this.#next = last + 1n;
    this.#inflight.push(last);
  }

  /** The snapshot at `index` was sent. */
  sentSnapshot(index: bigint): void {
    this.#enter('snapshot');
    this.#snapshotIndex = index;
    this.snapshotTicks = 0;
  }

  /**
   * The follower has everything up to `index` on disk.
   *
   * @param firstIndex - the first index that the leader still has as an entry
   * @returns whether the leader learned something new
   */
  accepted(index: bigint, firstIndex: bigint): boolean {
    const rose = index > this.#match;
    if (rose) this.#match = index;
    this.#next = greater(this.#next, this.#match + 1n);
    switch (this.#state) {
      case 'probe':
        if (index < this.#match) return false;
        this.#enter('replicate');
        this.#next = this.#match + 1n;
        return true;
      case 'replicate':
        this.#settle(index);
        return rose;
      case 'snapshot':
        if (this.#match + 1n < firstIndex) return rose;
        this.#enter('replicate');
        this.#next = this.#match + 1n;
        return true;
    }
  }

  /**
   * The follower refused the append that began after `probed`.
   *
   * @param hint - the highest index at which the logs may agree
   * @returns false if the reply is late and has no effect
   */
  refused(probed: bigint, hint: bigint): boolean {
    if (this.#state === 'snapshot' || probed <= this.#match) return false;
    if (this.#state === 'replicate') {
      this.#enter('probe');
      this.#next = this.#match + 1n;
      return true;
    }
    if (probed !== this.#next - 1n) return false;
    this.#snapshotIndex = 0n;
    this.#next = greater(lesser(probed, hint + 1n), this.#match + 1n);
    this.probeSent = false;
    return true;
  }

  /**
   * Messages may have been lost. Probes again, starting after the last index known to match, or
   * after a snapshot that may have arrived.
   */
  restart(): void {
    this.#enter('probe');
    this.#next = greater(this.#match, this.#snapshotIndex) + 1n;
  }

  /** A plain copy for {@link RaftStatus}. */
  toStatus(): MemberProgress {
    return {
      name: this.name,
      state: this.#state,
      match: this.#match,
      next: this.#next,
      recentlyActive: this.recentlyActive,
    };
  }

  #settle(index: bigint): void {
    let answered = 0;
    while (answered < this.#inflight.length && (this.#inflight[answered] ?? 0n) <= index) answered += 1;
    if (answered > 0) this.#inflight.splice(0, answered);
  }

  #enter(state: MemberProgress['state']): void {
    this.#state = state;
    this.#inflight = [];
    this.probeSent = false;
    this.probeDue = false;
  }
}
