/**
 * Finds out between two checks whether the signer is still there. The signer must answer a ping, on
 * the connection that the last check left or on a new one.
 *
 * If a connection answers anything else, it is out of step. It is then dropped by a reset, because
 * every signer notices a reset.
 */

import type { Clock } from '@quorumsign/base';
import type { TestNode } from '@quorumsign/privval/test-node';

const PAUSE_MS = 50;

export class Presence {
  readonly #node: TestNode;
  readonly #clock: Clock;

  constructor(node: TestNode, clock: Clock) {
    this.#node = node;
    this.#clock = clock;
  }

  /**
   * Waits for the first connection and its public key.
   *
   * @throws Problem `test-node` the last error, when the time is over
   */
  async first(withinMs: number): Promise<void> {
    await this.#until(withinMs, () => this.#node.getPublicKey());
  }

  /** Whether the signer answers a ping in time. */
  async within(withinMs: number): Promise<boolean> {
    try {
      await this.#until(withinMs, () => this.#node.ping());
      return true;
    } catch {
      return false;
    }
  }

  async #until(withinMs: number, ask: () => Promise<unknown>): Promise<void> {
    const endMs = this.#clock.nowMs() + withinMs;
    for (;;) {
      try {
        await ask();
        return;
      } catch (error) {
        this.#node.dropConnection('reset');
        if (this.#clock.nowMs() >= endMs) throw error;
      }
      await new Promise<void>((resolve) => this.#clock.setTimer(PAUSE_MS, resolve));
    }
  }
}
