/**
 * At the first start of a cluster, a cosigner gives no share before it has been connected with all
 * the others. Any of them could know that this start is not the first.
 */

import type { Plan } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class FirstStoreWaits implements Checker {
  /** By cosigner: the members that it has never been connected with. */
  readonly #unmet: ReadonlyMap<string, Set<string>>;

  constructor({ members }: Plan) {
    this.#unmet = new Map(members.map((name) => [name, new Set(members.filter((other) => other !== name))]));
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'connected') this.#unmet.get(event.cosigner)?.delete(event.peer);
    if (event.kind !== 'share-left' || event.epoch !== 1) return;
    const [unmet] = this.#unmet.get(event.cosigner) ?? [];
    if (unmet === undefined) return;
    throw new Violation('a first store waits for all members', `${event.cosigner} gave a share before it met ${unmet}`);
  }
}
