/**
 * After all faults are over, every change of epoch must end. Either its members are in the new
 * epoch, or all cosigners are out of the change and the old epoch goes on. Only cosigners that were
 * informed of the change count. And a cosigner that has lost its store is replaced.
 *
 * An epoch begins when one member more than the threshold has its new share. So the cluster can do
 * without one machine from the first moment. If two are lost before the other members have their
 * shares, too few can be left. Then only `recover` helps, and no simulated operator knows
 * it.
 */

import { type Plan, struckBy } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { EpochsSeen } from './epochs-seen.js';

export class ChangeEnds implements Checker {
  readonly #epochs: EpochsSeen;
  readonly #lost: number;

  constructor(plan: Plan) {
    this.#epochs = new EpochsSeen(plan);
    this.#lost = struckBy(plan, 'disk-lost').size;
  }

  observe(event: WorldEvent): void {
    this.#epochs.observe(event);
    if (event.kind !== 'probed' || event.isOver) return;
    const { epoch, cosigners } = event;
    if (epoch > 1 && this.#lost > 1 && cosigners.length < this.#epochs.epoch(epoch).threshold) return;
    throw new Violation('a change of epoch comes to its end', `in epoch ${epoch}: ${cosigners.join(', ')}`);
  }
}
