/** Rule 5, as far as it can be seen from outside: a term has at most one leader. */

import type { Plan } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { EpochsSeen } from './epochs-seen.js';

export class OneLeaderPerTerm implements Checker {
  readonly #epochs: EpochsSeen;
  /** By epoch and term, because each epoch has its own log. */
  readonly #leaders = new Map<string, string>();

  constructor(plan: Plan) {
    this.#epochs = new EpochsSeen(plan);
  }

  observe(event: WorldEvent): void {
    this.#epochs.observe(event);
    if (event.kind !== 'core' || event.core.kind !== 'role' || event.core.role !== 'leader') return;
    const { cosigner, core } = event;
    const key = `${this.#epochs.numberOf(cosigner)}/${core.term}`;
    const before = this.#leaders.get(key);
    if (before !== undefined && before !== cosigner)
      throw new Violation('one leader a term', `${before} and ${cosigner} lead in term ${core.term}`);
    this.#leaders.set(key, cosigner);
  }
}
