/**
 * A status is built on the thread that signs, and anybody who reaches the port can ask for many at once. So
 * only one request goes on in each turn of the event loop, and votes and heartbeats come in between.
 */

import type { ServerResponse } from 'node:http';

export class Turns {
  /** In the order of arrival. */
  readonly #waiting = new Set<() => void>();
  #isTaken = false;

  /** Never ends if the client goes away before its turn. So no more wait than there are connections. */
  take(response: ServerResponse): Promise<void> {
    return new Promise((resolve) => {
      if (response.destroyed) return;
      this.#waiting.add(resolve);
      response.once('close', () => this.#waiting.delete(resolve));
      if (!this.#isTaken) this.#next();
    });
  }

  #next(): void {
    const [first] = this.#waiting;
    this.#isTaken = first !== undefined;
    if (first === undefined) return;
    this.#waiting.delete(first);
    // The first of these may run before Node has read any socket again.
    setImmediate(() => setImmediate(() => this.#next()));
    first();
  }
}
