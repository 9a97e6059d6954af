/**
 * The rules for the end of an epoch. A cosigner that has closed an epoch never releases a share of
 * it again. It closes an epoch for one change only. The next epoch begins only after t members have
 * closed the old one for it.
 */

import { ClosingRecord, type CoreRecord, RECORD_CLOSING, RECORD_EPOCH } from '@quorumsign/core';
import type { Plan } from '../plan.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { EpochsSeen } from './epochs-seen.js';

export class ClosedEpochs implements Checker {
  readonly #plan: Plan;
  readonly #epochs: EpochsSeen;
  /** By cosigner and name of an epoch: the change for which the epoch is closed, in hexadecimal. */
  readonly #closed = new Map<string, string>();
  /** By change: the honest cosigners that have ever closed the old epoch for it. */
  readonly #closers = new Map<string, Set<string>>();
  /**
   * Nonces of shares that were made before the closing. A coordinator's own share is seen only when
   * it goes into the signature, but it counts from the time when it was made.
   */
  readonly #madeBefore = new Set<string>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#epochs = new EpochsSeen(plan);
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'change-made') this.#epochs.observe(event);
    if (event.kind === 'synced') this.#read(event.cosigner, event.records, true);
    else if (event.kind === 'recovered') {
      this.#epochs.observe({ ...event, records: [] });
      this.#read(event.cosigner, event.records, false);
    }
    if (!('cosigner' in event) || this.#plan.faulty.includes(event.cosigner)) return;
    const { cosigner } = event;
    const isClosed = this.#closed.has(this.#keyOf(cosigner));
    if (event.kind === 'share-made' && !isClosed) this.#madeBefore.add(event.nonce);
    if (event.kind !== 'share-left') return;
    const isOwnOfBefore = event.to === cosigner && this.#madeBefore.has(event.nonce);
    if (isClosed && event.epoch === this.#epochs.numberOf(cosigner) && !isOwnOfBefore)
      throw new Violation('a cosigner gives no share of a closed epoch', `${cosigner} gave one to ${event.to}`);
  }

  /** @param isNew - the records were just written; otherwise a starting process has read them */
  #read(cosigner: string, records: readonly CoreRecord[], isNew: boolean): void {
    for (const record of records) {
      const before = this.#epochs.numberOf(cosigner);
      this.#epochs.observe({ kind: 'synced', cosigner, records: [record] });
      const now = this.#epochs.numberOf(cosigner);
      if (record.type === RECORD_EPOCH && isNew && now > Math.max(1, before)) this.#begins(cosigner, now);
      if (record.type === RECORD_CLOSING) this.#closes(cosigner, hex(ClosingRecord.decode(record.payload).change));
    }
  }

  #keyOf(cosigner: string): string {
    return `${cosigner} ${this.#epochs.nameOf(cosigner)}`;
  }

  #closes(cosigner: string, change: string): void {
    const key = this.#keyOf(cosigner);
    const before = this.#closed.get(key);
    if (before !== undefined && before !== change && !this.#plan.faulty.includes(cosigner))
      throw new Violation('a cosigner closes an epoch for one change only', `${cosigner}: ${before}, then ${change}`);
    this.#closed.set(key, change);
    const name = change.slice(0, 16);
    this.#closers.set(name, (this.#closers.get(name) ?? new Set()).add(cosigner));
  }

  #begins(cosigner: string, number: number): void {
    const { faulty } = this.#plan;
    if (faulty.includes(cosigner)) return;
    const { members, threshold } = this.#epochs.epoch(number - 1);
    const name = this.#epochs.nameOf(cosigner);
    const closers = members.filter((each) => faulty.includes(each) || this.#closers.get(name)?.has(each));
    if (closers.length < threshold)
      throw new Violation(
        'an epoch begins after t members have closed the one before',
        `${cosigner} began epoch ${number}; closed by ${closers.join(', ') || 'nobody'}`,
      );
  }
}
