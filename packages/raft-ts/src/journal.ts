/**
 * The log, and how much of it is on disk. Every change of the log goes through this file. Only this
 * file knows which entries the caller received for writing, which writes are under way, and what is
 * durable.
 *
 * Several Readys may be under way at once. `durableIndex` is the length of the longest common
 * prefix of the log in memory and the log on disk, as far as the acknowledged tickets show.
 *
 * A newer leader may overwrite entries whose write is still under way. Then every outstanding
 * ticket is cut back to the common prefix at once. So a late `persisted` of the old write can never
 * make the new entries durable. This is true even if a third leader brings the old entry back. It
 * has the same index and term, but the disk is cut in between. The term kept with each ticket
 * checks this once more.
 */

import { assertInvariant, RaftError } from './errors.js';
import type { Entry, RaftLog, Snapshot } from './log.js';
import type { HardState } from './types.js';
import { lesser } from './uint63.js';

/** Maximum number of Readys that wait for `persisted`. */
const TICKETS_OUTSTANDING_MAX = 65_536;

/** What the next Ready has to write. */
export interface StorageWork {
  readonly truncateFrom: bigint | undefined;
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
}

interface Outstanding {
  readonly ticket: bigint;
  readonly term: bigint;
  readonly vote: string | undefined;
  /**
   * Up to here, the log in memory is on disk when this ticket is done. Lowered when the log is cut.
   */
  lastIndex: bigint;
  lastTerm: bigint;
}

const NO_WORK: StorageWork = { truncateFrom: undefined, entries: [], snapshot: undefined };

/** The log and its durability. */
export class Journal {
  readonly log: RaftLog;
  #firstUntaken: bigint;
  #truncateFrom: bigint | undefined;
  #snapshot: Snapshot | undefined;
  #outstanding: Outstanding[] = [];
  #durableIndex: bigint;
  #durableTerm: bigint;
  #durableVote: string | undefined;

  /** The restored log, term and vote are durable. */
  constructor(log: RaftLog, hardState: HardState) {
    this.log = log;
    this.#firstUntaken = log.lastIndex + 1n;
    this.#durableIndex = log.lastIndex;
    this.#durableTerm = hardState.term;
    this.#durableVote = hardState.vote;
  }

  /** Up to here, the log on disk equals the log in memory. */
  get durableIndex(): bigint {
    return this.#durableIndex;
  }

  /** The vote that is on disk with {@link Journal.durableTerm}. */
  get durableVote(): string | undefined {
    return this.#durableVote;
  }

  /** The newest term that is on disk. */
  get durableTerm(): bigint {
    return this.#durableTerm;
  }

  /** Whether a vote for `name` in `term` is the newest vote on disk. */
  isVoteDurable(term: bigint, name: string): boolean {
    return this.#durableTerm === term && this.#durableVote === name;
  }

  /** Appends entries to the log. */
  append(entries: readonly Entry[]): void {
    this.log.append(entries);
  }

  /** Removes the entries from `from` on: in memory now, on disk with the next Ready. */
  truncate(from: bigint): void {
    this.log.truncate(from);
    const last = from - 1n;
    if (from < this.#firstUntaken) {
      // If an earlier cut still waits, `from` is below it: the untaken entries begin at that cut.
      this.#truncateFrom = from;
      this.#firstUntaken = from;
    }
    this.#durableIndex = lesser(this.#durableIndex, last);
    for (const outstanding of this.#outstanding) {
      if (outstanding.lastIndex <= last) continue;
      outstanding.lastIndex = last;
      outstanding.lastTerm = this.log.lastTerm;
    }
  }

  /** Replaces the whole log by a leader's snapshot. Nothing is durable until the snapshot is. */
  restore(snapshot: Snapshot): void {
    this.log.restore(snapshot);
    this.#snapshot = snapshot;
    this.#truncateFrom = undefined;
    this.#firstUntaken = snapshot.index + 1n;
    this.#durableIndex = 0n;
    for (const outstanding of this.#outstanding) {
      outstanding.lastIndex = 0n;
      outstanding.lastTerm = 0n;
    }
  }

  /** Forgets durable entries up to `index`. The caller decides what to keep of them on disk. */
  compact(index: bigint, data: Uint8Array): void {
    assertInvariant(
      index <= this.#durableIndex,
      () => `compaction at ${index} is not above the durable ${this.#durableIndex}`,
    );
    this.log.compact(index, data);
  }

  hasWork(): boolean {
    return this.#firstUntaken <= this.log.lastIndex || this.#truncateFrom !== undefined || this.#snapshot !== undefined;
  }

  /** Returns everything to write that has come up since the last call. */
  take(): StorageWork {
    if (!this.hasWork()) return NO_WORK;
    const work: StorageWork = {
      truncateFrom: this.#truncateFrom,
      entries: this.log.slice(this.#firstUntaken, this.log.lastIndex),
      snapshot: this.#snapshot,
    };
    this.#truncateFrom = undefined;
    this.#snapshot = undefined;
    this.#firstUntaken = this.log.lastIndex + 1n;
    return work;
  }

  /**
   * Records that the work just taken, and `hardState`, are being written under `ticket`.
   *
   * @throws RaftError `READY_BACKLOG` if too many tickets wait
   */
  await(ticket: bigint, hardState: Pick<HardState, 'term' | 'vote'>): void {
    if (this.#outstanding.length >= TICKETS_OUTSTANDING_MAX) {
      throw new RaftError({ code: 'READY_BACKLOG', what: 'tickets', limit: TICKETS_OUTSTANDING_MAX });
    }
    this.#outstanding.push({
      ticket,
      term: hardState.term,
      vote: hardState.vote,
      lastIndex: this.log.lastIndex,
      lastTerm: this.log.lastTerm,
    });
  }

  /** The tickets up to `ticket` are done. */
  persisted(ticket: bigint): void {
    let done = 0;
    for (const outstanding of this.#outstanding) {
      if (outstanding.ticket > ticket) break;
      done += 1;
      this.#durableTerm = outstanding.term;
      this.#durableVote = outstanding.vote;
      this.#settle(outstanding);
    }
    if (done > 0) this.#outstanding.splice(0, done);
  }

  #settle(outstanding: Outstanding): void {
    const { lastIndex, lastTerm } = outstanding;
    if (lastIndex <= this.#durableIndex) return;
    const term = this.log.termAt(lastIndex);
    assertInvariant(term === lastTerm, () => `the write of entry ${lastIndex} of term ${lastTerm} is still the log's`);
    this.#durableIndex = lastIndex;
  }
}
