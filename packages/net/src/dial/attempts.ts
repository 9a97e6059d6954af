/**
 * Connects to the first of several addresses that accepts (RFC 8305, section 5).
 *
 * The next address is tried as soon as one fails, or after {@link STAGGER_MS}. Earlier attempts go
 * on meanwhile, and each has its own deadline. Node's `autoSelectFamily` gives them up instead, so
 * it never reaches a distant host that has two addresses.
 */

import type { Socket } from 'node:net';
import type { Clock } from '@quorumsign/base';
import type { Attempt } from './dial-failure.js';

export const STAGGER_MS = 250;

export interface AttemptsDeps {
  readonly clock: Clock;
  readonly timeoutMs: number;
  open(address: string): Socket;
  /** One of these two is called, once. No other socket and no timer is left then. */
  connected(socket: Socket, address: string): void;
  failed(attempts: readonly Attempt[]): void;
}

export class Attempts {
  readonly #deps: AttemptsDeps;
  /** The value ends the attempt. */
  readonly #running = new Map<string, () => void>();
  readonly #failed = new Map<string, Attempt>();
  #addresses: readonly string[] = [];
  #cancelStagger: () => void = () => {};

  constructor(deps: AttemptsDeps) {
    this.#deps = deps;
  }

  /** Begins, or goes on with other addresses. Attempts at addresses that are not among them end. */
  set(addresses: readonly string[]): void {
    this.#addresses = addresses;
    for (const [address, end] of this.#running) if (!addresses.includes(address)) end();
    this.#next(false);
  }

  cancel(): void {
    this.#cancelStagger();
    for (const end of this.#running.values()) end();
  }

  #next(isDue: boolean): void {
    const failed = this.#addresses.flatMap((address) => this.#failed.get(address) ?? []);
    if (failed.length === this.#addresses.length) {
      this.cancel();
      this.#deps.failed(failed);
      return;
    }
    const untried = this.#addresses.find((address) => !this.#running.has(address) && !this.#failed.has(address));
    if (untried === undefined && !isDue) return;
    this.#cancelStagger();
    this.#cancelStagger = this.#deps.clock.setTimer(STAGGER_MS, () => this.#next(true));
    if (untried !== undefined) {
      this.#open(untried);
      return;
    }
    // A restarting host refuses at one address. It must not wait while another address times out.
    for (const { address, error } of failed)
      if (error?.code === 'ECONNREFUSED' && !this.#running.has(address)) this.#open(address);
  }

  #open(address: string): void {
    const socket = this.#deps.open(address);
    const leave = (): void => {
      this.#running.delete(address);
      cancelTimer();
    };
    const end = (): void => {
      leave();
      socket.destroy();
    };
    const isRunning = (): boolean => this.#running.get(address) === end;
    const fail = (error?: NodeJS.ErrnoException): void => {
      if (!isRunning()) return;
      end();
      this.#failed.set(address, { address, error });
      this.#next(false);
    };
    const cancelTimer = this.#deps.clock.setTimer(this.#deps.timeoutMs, () => fail());
    this.#running.set(address, end);
    // This handler stays, because a destroyed socket may still report an error.
    socket.on('error', fail);
    socket.once('connect', () => {
      if (!isRunning()) return;
      leave();
      this.cancel();
      this.#deps.connected(socket, address);
    });
  }
}
