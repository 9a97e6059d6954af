/** Rule 3: marks never fall, not even with a snapshot or a restart. */

import type { Plan } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import type { DurableMarks } from './durable-marks.js';

export class MarksNeverFall implements Checker {
  readonly #plan: Plan;
  readonly #marks: DurableMarks;

  constructor(plan: Plan, marks: DurableMarks) {
    this.#plan = plan;
    this.#marks = marks;
  }

  observe(event: WorldEvent): void {
    // Damage in the last batch looks like a torn tail, and recovery cuts that off. Only disks of
    // faulty cosigners are damaged.
    if (event.kind === 'rewritten' && !this.#plan.faulty.includes(event.cosigner))
      throw new Violation('no synced block is written again', `${event.cosigner}: ${event.place}`);
    const fallen = this.#marks.observe(event);
    if (fallen === undefined || !('cosigner' in event) || this.#plan.faulty.includes(event.cosigner)) return;
    throw new Violation('marks never fall', `${event.cosigner}, ${fallen}, ${event.kind}`);
  }
}
