/** Reads the canonical commits below the newest one, in rising order and within bounds. */

import { maxHeight } from '@quorumsign/sign-state';
import { CATCH_UP_MAX, LAG_MAX, READ_BACK } from '../reading.js';
import type { Commit, EndpointReader } from '../rpc/endpoint-reader.js';
import { isPassing, rpcFailed, type Trouble, troubleOf } from '../trouble.js';

const AT_ONCE = 4n;

export interface BacklogEvents {
  found(commit: Commit): void;
  /** A height has no verdict from this endpoint, which works otherwise. */
  lacks(problem: Trouble): void;
}

export interface Turn {
  isWanted(): boolean;
  hasTime(): boolean;
}

export class Backlog {
  /** Undefined: the next call reads back from the tip. */
  readTo: bigint | undefined;
  readonly #reader: EndpointReader;
  readonly #events: BacklogEvents;
  /** A commit just below this tip was missing. It is asked for again after the next block. */
  #waitsAt: bigint | undefined;

  constructor(reader: EndpointReader, events: BacklogEvents, readTo: bigint | undefined) {
    this.#reader = reader;
    this.#events = events;
    this.readTo = readTo;
  }

  /**
   * Reads at most {@link READ_BACK} commits, and stops when the time is up, so that the tip does not wait.
   *
   * @returns whether more are left, and can be read at once
   * @throws Problem `RPC_FAILED`; what was read until then counts
   */
  async read(tip: bigint, earliest: bigint, { isWanted, hasTime }: Turn): Promise<boolean> {
    if (tip === this.#waitsAt) return false;
    const wanted = maxHeight(1n, this.readTo === undefined ? tip - READ_BACK : this.readTo + 1n, tip - CATCH_UP_MAX);
    const first = earliest <= tip ? maxHeight(wanted, earliest) : wanted;
    if (first > wanted) this.#events.lacks(pruned(first - 1n));
    // A floor is checked against the newest signature, and a rate limit may end the first look early.
    if (this.readTo === undefined && first < tip) await this.#readOne(tip - 1n, isWanted);
    this.readTo = first - 1n;
    const end = first + READ_BACK < tip ? first + READ_BACK : tip;
    for (let from = first; from < end; from += AT_ONCE) {
      const count = Number(from + AT_ONCE < end ? AT_ONCE : end - from);
      const heights = Array.from({ length: count }, (_, index) => from + BigInt(index));
      const troubles = await Promise.all(heights.map((height) => this.#readOne(height, isWanted)));
      if (!isWanted()) return false;
      for (const [index, height] of heights.entries()) if (!this.#goesOn(height, tip, troubles[index])) return false;
      if (!hasTime()) return from + AT_ONCE < tip;
    }
    return end < tip;
  }

  async #readOne(height: bigint, isWanted: () => boolean): Promise<Trouble | undefined> {
    try {
      const commit = await this.#reader.pastCommit(height);
      const absence = commit.isCanonical ? await this.#absenceIn(commit) : undefined;
      if (isWanted()) this.#events.found({ ...commit, absence });
      return commit.isCanonical ? undefined : { cause: 'no-result', text: 'it has only its seen commit' };
    } catch (error) {
      return troubleOf(error);
    }
  }

  async #absenceIn(commit: Commit): Promise<Commit['absence']> {
    try {
      return await this.#reader.absenceIn(commit);
    } catch (error) {
      const trouble = troubleOf(error);
      if (isPassing(trouble)) throw error;
      const text = `it cannot tell a missed block from one outside the active set: ${trouble.text}`;
      this.#events.lacks({ cause: 'no-validators', text });
      return undefined;
    }
  }

  /** @throws Problem `RPC_FAILED`, unless it only says that this commit is missing, or cannot be had now */
  #goesOn(height: bigint, tip: bigint, trouble: Trouble | undefined): boolean {
    // The tip has come, so the endpoint stays live.
    if (trouble !== undefined && isPassing(trouble)) {
      this.#events.lacks(trouble);
      return false;
    }
    const isMissing = trouble?.cause === 'no-result' || trouble?.cause === 'http-status';
    if (isMissing && tip - height <= LAG_MAX) {
      this.#waitsAt = tip;
      return false;
    }
    // Also after a lie. To ask for that height again and again would hide all later ones.
    this.readTo = height;
    if (isMissing) this.#events.lacks(pruned(height));
    else if (trouble !== undefined) throw rpcFailed(trouble.cause, trouble.text, trouble.retryMs);
    return true;
  }
}

function pruned(height: bigint): Trouble {
  return { cause: 'pruned', text: `it has no commit of height ${height}: it may be pruned` };
}
