/**
 * Part of rule 6: before a leader answers with a signature, the log entry of that message is on the
 * leader's own disk.
 *
 * The leader counts its own disk when it commits an entry. And after a restart it must still know
 * what it has answered.
 */

import { LogEntry, RECORD_ENTRY } from '@quorumsign/core';
import type { Plan } from '../plan.js';
import { readEntry } from '../read-entry.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

const STEPS = ['proposal', 'prevote', 'precommit'] as const;

export class EntryBeforeAnswer implements Checker {
  readonly #plan: Plan;
  /** By cosigner: chain and HRS of every intent that was ever on its disk. */
  readonly #onDisk = new Map<string, Set<string>>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'synced' || event.kind === 'compacted' || event.kind === 'recovered') {
      for (const { type, payload } of event.records) {
        if (type === RECORD_ENTRY) this.#remember(event.cosigner, payload);
      }
      return;
    }
    if (event.kind !== 'core' || event.core.kind !== 'signed') return;
    const { cosigner, core } = event;
    if (this.#plan.faulty.includes(cosigner)) return;
    if (this.#onDisk.get(cosigner)?.has(`${core.chainId} ${core.hrs}`)) return;
    throw new Violation(
      "a leader's entry is on its disk before the answer",
      `${cosigner} gave ${core.chainId} ${core.hrs} away`,
    );
  }

  #remember(cosigner: string, payload: Uint8Array): void {
    const kind = readEntry(LogEntry.decode(payload).data);
    const read = kind?.$case === 'intent' ? readSignBytes(kind.intent.signBytes) : undefined;
    if (read === undefined) return;
    const hrsLabels = this.#onDisk.get(cosigner) ?? new Set();
    this.#onDisk.set(cosigner, hrsLabels);
    hrsLabels.add(`${read.chainId} height ${read.height} round ${read.round} ${STEPS[read.step - 1]}`);
  }
}
