/**
 * Follows the events of the operators and the disks. Knows all epochs, and which one each cosigner
 * is in.
 */

import { type Epoch, EpochRecord, RECORD_EPOCH } from '@quorumsign/core';
import type { EpochOfPlan } from '../epochs.js';
import type { Plan } from '../plan.js';
import { hex } from '../watched-frost.js';
import type { WorldEvent } from '../world-events.js';

export class EpochsSeen {
  /**
   * By number. Of several changes to the same epoch, the one that has begun it counts, and else the
   * last.
   */
  readonly #epochs: EpochOfPlan[];
  readonly #begun = new Set<number>();
  /** By name. */
  readonly #made = new Map<string, EpochOfPlan>();
  readonly #seen = new Map<string, Epoch>();

  constructor(plan: Plan) {
    this.#epochs = [plan];
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'change-made') {
      this.#made.set(event.name, event);
      if (!this.#begun.has(event.epoch)) this.#epochs[event.epoch - 1] = event;
    }
    if (event.kind !== 'recovered' && event.kind !== 'synced' && event.kind !== 'compacted') return;
    if (event.kind === 'recovered') this.#seen.delete(event.cosigner);
    for (const { type, payload } of event.records) {
      if (type !== RECORD_EPOCH) continue;
      const { number, ...epoch } = EpochRecord.decode(payload);
      const name = hex(epoch.name);
      this.#seen.set(event.cosigner, { number, name });
      const made = this.#made.get(name);
      if (made === undefined) continue;
      this.#epochs[number - 1] = made;
      this.#begun.add(number);
    }
  }

  /** The number of the cosigner's epoch; 0: it is in none yet. */
  numberOf(cosigner: string): number {
    return this.#seen.get(cosigner)?.number ?? 1;
  }

  /**
   * The name of the cosigner's epoch, hexadecimal; empty: the first epoch, or none yet. Two
   * different changes can begin epochs with the same number, but their names differ.
   */
  nameOf(cosigner: string): string {
    return this.#seen.get(cosigner)?.name ?? '';
  }

  /** Members and threshold of all epochs, in order. */
  get all(): readonly EpochOfPlan[] {
    return this.#epochs;
  }

  /** Members and threshold of an epoch. */
  epoch(number: number): EpochOfPlan {
    return this.#epochs[number - 1] ?? { members: [], threshold: Number.POSITIVE_INFINITY };
  }

  /** Members and threshold of the epoch that a cosigner is in. */
  of(cosigner: string): EpochOfPlan {
    return this.epoch(this.numberOf(cosigner));
  }
}
