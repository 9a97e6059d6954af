/** Name servers and clocks that a test controls. Nothing here asks a real name server. */

import type { Clock } from '@quorumsign/base';
import type { Lookup } from '../../src/dial/lookup-processes.js';

/** A clock that `skip` moves forward. If it `flows`, real time moves it too, for real sockets. */
export class TestClock implements Clock {
  readonly #flows: boolean;
  readonly #timers = new Set<{ readonly atMs: number; readonly fire: () => void }>();
  #skippedMs = 0;

  constructor({ flows }: { flows: boolean }) {
    this.#flows = flows;
  }

  get timers(): number {
    return this.#timers.size;
  }

  nowMs(): number {
    return this.#skippedMs + (this.#flows ? performance.now() : 0);
  }

  setTimer(delayMs: number, callback: () => void): () => void {
    const cancel = (): void => {
      this.#timers.delete(timer);
      clearTimeout(real);
    };
    const fire = (): void => {
      cancel();
      callback();
    };
    const timer = { atMs: this.nowMs() + delayMs, fire };
    const real = this.#flows ? setTimeout(fire, delayMs) : undefined;
    this.#timers.add(timer);
    return cancel;
  }

  /** Fires the timers in order. Promises settle between them. */
  async skip(ms: number): Promise<void> {
    const endMs = this.nowMs() + ms;
    for (let left = 100_000; left > 0; left--) {
      await new Promise(setImmediate);
      const [next] = [...this.#timers].filter(({ atMs }) => atMs <= endMs).sort((a, b) => a.atMs - b.atMs);
      this.#skippedMs += Math.max(0, (next?.atMs ?? endMs) - this.nowMs());
      if (next === undefined) return;
      next.fire();
    }
    throw new Error('the timers never end');
  }
}

export class FakeDns {
  /** Addresses, or the code of an error. A name that is missing here does not exist. */
  readonly records = new Map<string, readonly string[] | 'EAI_AGAIN'>();
  readonly asked: string[] = [];
  /** How long a lookup takes. With `Infinity` it waits for `release`. */
  delayMs = 0;
  readonly #clock: Clock;
  readonly #held: (() => void)[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly lookup: Lookup = async (host) => {
    this.asked.push(host);
    if (this.delayMs === Infinity) await new Promise<void>((resolve) => this.#held.push(resolve));
    else if (this.delayMs > 0) await new Promise<void>((resolve) => this.#clock.setTimer(this.delayMs, resolve));
    const found = this.records.get(host) ?? 'ENOTFOUND';
    if (typeof found === 'string') throw Object.assign(new Error(`getaddrinfo ${found} ${host}`), { code: found });
    return found;
  };

  /** The lookups that wait get their answer. */
  release(): void {
    for (const resolve of this.#held.splice(0)) resolve();
  }
}
