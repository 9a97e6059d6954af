/**
 * Collects what the core writes for one input (a step), and what must wait until it is there:
 * marks, Raft tickets, messages, shares and callbacks. When a batch is on disk, everything that
 * waited for it is released.
 *
 * A step may write nothing, but depend on earlier writes. Then its waiting items join the newest
 * batch that is not on disk yet. If there is no such batch, they are released at once.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { Message } from 'raft-ts';
import type { CoreRecord } from '../types.js';
import { markRecord } from './records.js';

export interface Waiting {
  readonly marks: MarkRecord[];
  readonly raftTickets: bigint[];
  readonly messages: Message[];
  /** Functions that release shares. */
  readonly releases: (() => void)[];
  /** Called last. */
  readonly callbacks: (() => void)[];
}

export type Closed =
  /** The records go to disk. Call `persisted(ticket)` when they are there. */
  | { readonly kind: 'batch'; readonly ticket: bigint; readonly records: readonly CoreRecord[] }
  /** Nothing was written and no batch is under way, so nothing has to wait. */
  | { readonly kind: 'free'; readonly waiting: Waiting }
  | { readonly kind: 'nothing' };

export class Batches {
  readonly #underWay: { readonly ticket: bigint; readonly waiting: Waiting }[] = [];
  #next = 1n;
  #records: CoreRecord[] = [];
  /** By key: records for the next batch that is written anyway. */
  #piggybacked = new Map<string, () => CoreRecord>();
  #waiting = nothingWaiting();

  /** Everything in the current step that waits for its batch. Callers add to it. */
  get waiting(): Waiting {
    return this.#waiting;
  }

  write(records: readonly CoreRecord[]): void {
    // Not `push(...records)`: a lying leader can send too many for one call.
    for (const record of records) this.#records.push(record);
  }

  /**
   * Adds a record to the next batch that is written anyway. It replaces an earlier record with the
   * same key.
   */
  piggyback(key: string, make: () => CoreRecord): void {
    this.#piggybacked.set(key, make);
  }

  /** The record with this key no longer waits for another batch, if it still does. */
  hasten(key: string): void {
    const make = this.#piggybacked.get(key);
    if (make !== undefined) this.#records.push(make());
    this.#piggybacked.delete(key);
  }

  /** A mark has moved. Adds its record to the batch of the current step. */
  writeMark(mark: MarkRecord): void {
    this.#records.push(markRecord(mark));
    this.#waiting.marks.push(mark);
  }

  /** Ends the step. */
  close(): Closed {
    const records = this.#records;
    const waiting = this.#waiting;
    if (records.length === 0 && isEmpty(waiting)) return { kind: 'nothing' };
    this.#records = [];
    this.#waiting = nothingWaiting();
    if (records.length > 0) {
      for (const make of this.#piggybacked.values()) records.push(make());
      this.#piggybacked.clear();
      const ticket = this.#next++;
      this.#underWay.push({ ticket, waiting });
      return { kind: 'batch', ticket, records };
    }
    const newest = this.#underWay.at(-1)?.waiting;
    if (newest === undefined) return { kind: 'free', waiting };
    newest.marks.push(...waiting.marks);
    newest.raftTickets.push(...waiting.raftTickets);
    newest.messages.push(...waiting.messages);
    newest.releases.push(...waiting.releases);
    newest.callbacks.push(...waiting.callbacks);
    return { kind: 'nothing' };
  }

  /** Batches up to `ticket` are on disk. @returns everything that waited for them, in order */
  persisted(ticket: bigint): Waiting[] {
    const free: Waiting[] = [];
    while (this.#underWay[0] !== undefined && this.#underWay[0].ticket <= ticket) {
      const first = this.#underWay.shift();
      if (first !== undefined) free.push(first.waiting);
    }
    return free;
  }
}

function nothingWaiting(): Waiting {
  return { marks: [], raftTickets: [], messages: [], releases: [], callbacks: [] };
}

function isEmpty({ marks, raftTickets, messages, releases, callbacks }: Waiting): boolean {
  return marks.length + raftTickets.length + messages.length + releases.length + callbacks.length === 0;
}
