/**
 * A closed epoch never signs again. So before anybody closes it, the next one can sign without any one
 * of its members. The checks of progress see a breach only if a disk is lost at that very moment.
 */

import { ClosingRecord, RECORD_CLOSING } from '@quorumsign/core';
import type { EpochOfPlan } from '../epochs.js';
import type { Plan } from '../plan.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class HoldersBeforeClosing implements Checker {
  readonly #faulty: readonly string[];
  /** By name of the next epoch. The faulty count as holders, because they can claim to be. */
  readonly #changes = new Map<string, EpochOfPlan & { readonly holders: Set<string> }>();

  constructor({ faulty }: Plan) {
    this.#faulty = faulty;
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'change-made' && !this.#changes.has(event.name))
      this.#changes.set(event.name, { ...event, holders: new Set(this.#faulty) });
    if (event.kind === 'shares-kept') this.#changes.get(event.name)?.holders.add(event.cosigner);
    if (event.kind !== 'synced' || this.#faulty.includes(event.cosigner)) return;
    for (const { type, payload } of event.records)
      if (type === RECORD_CLOSING) this.#closes(event.cosigner, hex(ClosingRecord.decode(payload).change));
  }

  #closes(cosigner: string, change: string): void {
    for (const [name, { members, threshold, holders }] of this.#changes) {
      const holding = members.filter((each) => holders.has(each));
      if (change.startsWith(name) && holding.length < Math.min(members.length, threshold + 1))
        throw new Violation(
          'an epoch is closed after enough new members hold their shares',
          `${cosigner} closed it; held by ${holding.join(', ') || 'nobody'}`,
        );
    }
  }
}
