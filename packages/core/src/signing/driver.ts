/**
 * Runs a core: its inputs one at a time, in the order in which they came. After each input come its
 * effects, in the order in which the core wants them. Only then does the next input run.
 *
 * So an effect that causes an input never meets the core in the middle of a step. And if a step
 * finds an impossible state, none of its effects happens: nothing leaves a cosigner that can no
 * longer trust its own memory.
 */

import type { Effect, Sent } from './types.js';

const NOTHING_SENT: Sent = { any: false, away: [] };

export interface DriverDeps<Core> {
  /** Creates the core, which hands its effects to `emit`. */
  create(emit: (effect: Effect) => void): Core;
  /** @returns whether the frame left */
  send(peer: string, frame: Uint8Array): boolean;
  /** Performs any other effect. */
  perform(effect: Exclude<Effect, { kind: 'send' }>): void;
  /** Called once, with what an input or an effect threw. Nothing runs after it. */
  fatal(error: unknown): void;
}

export class Driver<Core extends { advance(sent: Sent): void }> {
  readonly core: Core;
  readonly #deps: DriverDeps<Core>;
  readonly #inputs: ((core: Core) => void)[] = [];
  #effects: Effect[] = [];
  #isRunning = false;
  #isPaused = false;
  #hasEnded = false;

  constructor(deps: DriverDeps<Core>) {
    this.#deps = deps;
    this.core = deps.create((effect) => this.#effects.push(effect));
  }

  /** Runs an input before it returns, or after those that wait. Runs nothing after the end. */
  run(input: (core: Core) => void): void {
    if (this.#hasEnded) return;
    this.#inputs.push(input);
    this.#runWaiting();
  }

  /** From now on inputs wait. The input that runs now is still finished. */
  pause(): void {
    this.#isPaused = true;
  }

  /** Runs the inputs that have waited. */
  resume(): void {
    this.#isPaused = false;
    this.#runWaiting();
  }

  /** From now on there are no inputs and no effects, not even those that wait. */
  end(): void {
    this.#hasEnded = true;
    this.#inputs.length = 0;
  }

  #runWaiting(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    while (!this.#isPaused) {
      const input = this.#inputs.shift();
      if (input === undefined) break;
      try {
        input(this.core);
        const sent = this.#perform();
        if (this.#hasEnded) break;
        this.core.advance(sent);
        this.#perform();
      } catch (error) {
        this.end();
        this.#deps.fatal(error);
      }
    }
    this.#isRunning = false;
  }

  #perform(): Sent {
    if (this.#effects.length === 0) return NOTHING_SENT;
    let any = false;
    const away: string[] = [];
    const effects = this.#effects;
    this.#effects = [];
    for (const effect of effects) {
      if (this.#hasEnded) break;
      if (effect.kind !== 'send') this.#deps.perform(effect);
      else if (this.#deps.send(effect.peer, effect.frame)) any = true;
      else away.push(effect.peer);
    }
    return { any, away };
  }
}
