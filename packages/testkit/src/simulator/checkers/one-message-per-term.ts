/**
 * A leader proposes one message for each height, round and step in its term. The marks would stop
 * a second one from being signed, so only the log shows it.
 */

import { LogEntry, RECORD_ENTRY } from '@quorumsign/core';
import type { Plan } from '../plan.js';
import { readEntry } from '../read-entry.js';
import { hrsLabel, readSignBytes } from '../read-sign-bytes.js';
import { RESET_CHAIN } from '../resets.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { EpochsSeen } from './epochs-seen.js';

export class OneMessagePerTerm implements Checker {
  readonly #epochs: EpochsSeen;
  /** By epoch, term and HRS, because each epoch has its own log. */
  readonly #proposed = new Map<string, string>();

  constructor(plan: Plan) {
    this.#epochs = new EpochsSeen(plan);
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'synced') this.#epochs.observe(event);
    else
      for (const record of event.records) {
        // One batch can have the end of one epoch's log, and the beginning of the next.
        this.#epochs.observe({ ...event, records: [record] });
        if (record.type === RECORD_ENTRY) this.#check(event.cosigner, LogEntry.decode(record.payload));
      }
  }

  #check(cosigner: string, { term, data }: LogEntry): void {
    const kind = readEntry(data);
    if (kind?.$case !== 'intent') return;
    const read = readSignBytes(kind.intent.signBytes);
    // A chain that begins again has each height twice.
    if (read === undefined || read.chainId === RESET_CHAIN) return;
    const [place, message] = [`${hrsLabel(read)} in term ${term}`, hex(kind.intent.signBytes)];
    const key = `${this.#epochs.nameOf(cosigner)} ${place}`;
    if ((this.#proposed.get(key) ?? message) !== message)
      throw new Violation('one message a term', `the log of ${cosigner} has a second message for ${place}`);
    this.#proposed.set(key, message);
  }
}
