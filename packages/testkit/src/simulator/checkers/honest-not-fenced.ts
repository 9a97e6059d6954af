/**
 * Liars within the safety margin cannot use the rollback fence to end an honest cosigner. They may
 * claim to remember anything about its store. The cosigner goes on if its disk still has everything
 * that it wrote.
 */

import { type Plan, struckBy } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class HonestNotFenced implements Checker {
  readonly #forgetful: ReadonlySet<string>;

  constructor(plan: Plan) {
    this.#forgetful = new Set([...plan.faulty, ...struckBy(plan, 'disk-lost')]);
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'ended' || this.#forgetful.has(event.cosigner)) return;
    if (event.code === 'FENCED')
      throw new Violation('no lie ends an honest cosigner', `${event.cosigner}: ${event.reason}`);
  }
}
