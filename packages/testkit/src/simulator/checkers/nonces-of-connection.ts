/**
 * A nonce pair lives no longer than the connection over which its commitment was published. After a
 * reconnect, the coordinator may be another process with the same name. That process does not know
 * what the first one used.
 */

import type { Plan } from '../plan.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class NoncesOfConnection implements Checker {
  readonly #faulty: ReadonlySet<string>;
  #now = 0;
  /** When each pair was drawn, and when each cosigner was last connected with each peer. */
  readonly #drawn = new Map<string, number>();
  readonly #connected = new Map<string, number>();

  constructor({ faulty }: Plan) {
    this.#faulty = new Set(faulty);
  }

  observe(event: WorldEvent): void {
    this.#now++;
    if (event.kind === 'nonce-drawn') this.#drawn.set(event.nonce, this.#now);
    if (event.kind === 'connected') this.#connected.set(`${event.cosigner}>${event.peer}`, this.#now);
    if (event.kind !== 'share-left' || event.isCopy === true || this.#faulty.has(event.cosigner)) return;
    const { cosigner, to, nonce } = event;
    const [drawn, connected] = [this.#drawn.get(nonce), this.#connected.get(`${cosigner}>${to}`)];
    this.#drawn.delete(nonce);
    if (drawn === undefined || connected === undefined || drawn > connected) return;
    throw new Violation('a nonce pair dies with its connection', `${cosigner} gave ${to} a share of an older one`);
  }
}
