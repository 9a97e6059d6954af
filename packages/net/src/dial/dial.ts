/**
 * One dial: from a host's name to a connected TCP socket.
 *
 * The deadline of a connection begins when its address is known, so a slow lookup does not use it
 * up. If DNS answers while the last known addresses are tried, the dial changes to the new ones at
 * once.
 */

import { connect, type Socket, type TcpNetConnectOpts } from 'node:net';
import type { Clock } from '@quorumsign/base';
import type { AddressBook, SearchStep } from './address-book.js';
import { type Attempt, type DialFailure, noAddress, noConnection, notFound } from './dial-failure.js';

/**
 * Without any address, a dial fails after this time, so that the status names DNS. The lookup goes
 * on, and serves a later dial. With one dead name server a lookup takes 5 s.
 */
export const ADDRESS_WAIT_MS = 8000;

export interface DialOptions {
  /** A name or an IP address, without brackets. */
  readonly host: string;
  readonly port: number;
  /** Time limit for the connection to one address. */
  readonly timeoutMs: number;
  /**
   * This address is tried last, and the one behind it first. Pass the address of the last dial if
   * it accepted the connection and was of no use. Otherwise it would hide the others for ever.
   */
  readonly startAfter?: string | undefined;
  readonly socket?: Pick<TcpNetConnectOpts, 'noDelay' | 'keepAlive' | 'keepAliveInitialDelay'>;
}

export interface DialDeps {
  readonly clock: Clock;
  readonly addressBook: AddressBook;
  /** Default `net.connect`. It is given only IP addresses. */
  readonly connect?: (options: TcpNetConnectOpts) => Socket;
}

/** Either `connected` or `failed` comes, once, and never synchronously. */
export interface DialEvents {
  /** The socket belongs to the caller. */
  connected(socket: Socket, address: string): void;
  failed(failure: DialFailure): void;
  /**
   * The socket went to a last known address, and DNS has since answered with other addresses. The
   * address may belong to another host by now.
   */
  moved?(): void;
}

/** @returns a function that ends the dial, or the wait for `moved`. No event comes after it. */
export function dial(options: DialOptions, deps: DialDeps, events: DialEvents): () => void {
  const { host, port, timeoutMs } = options;
  const { clock, addressBook, connect: open = connect } = deps;
  let isAnswered = false;
  let connectedTo: string | undefined;
  const end = (): void => {
    cancelWait();
    cancelSearch();
    attempts.cancel();
  };
  const fail = (failure: DialFailure): void => {
    end();
    events.failed(failure);
  };
  const failWithoutAddress = (): void =>
    fail(noAddress(addressBook.troubleOf(host) ?? `DNS does not answer for ${host}`));
  const attempts = new Attempts({
    clock,
    timeoutMs,
    open: (address) => open({ ...options.socket, host: address, port }),
    connected: (socket, address) => {
      connectedTo = address;
      if (events.moved === undefined) cancelSearch();
      events.connected(socket, address);
    },
    failed: (all) => fail(noConnection(all, options, isAnswered ? undefined : addressBook.troubleOf(host))),
  });
  const found = (finding: SearchStep): void => {
    if (connectedTo !== undefined) {
      // A name without an address does not end a connection that works: a pod that is not ready
      // has none.
      if (finding.kind === 'answer' && !finding.addresses.includes(connectedTo)) events.moved?.();
    } else if (finding.kind === 'not-found') fail(notFound(host));
    else if (finding.kind === 'failed') failWithoutAddress();
    else {
      cancelWait();
      isAnswered = finding.kind === 'answer';
      attempts.set(rotated(finding.addresses, options.startAfter));
    }
  };
  const cancelWait = clock.setTimer(ADDRESS_WAIT_MS, failWithoutAddress);
  const cancelSearch = addressBook.find(host, found);
  return end;
}

function rotated(addresses: readonly string[], last: string | undefined): readonly string[] {
  const first = last === undefined ? 0 : addresses.indexOf(last) + 1;
  return [...addresses.slice(first), ...addresses.slice(0, first)];
}

// Connects to the first of several addresses that accepts (RFC 8305, section 5).
//
// The next address is tried as soon as one fails, or after {@link STAGGER_MS}. Earlier attempts go
// on meanwhile, and each has its own deadline. Node's `autoSelectFamily` gives them up instead, so
// it never reaches a distant host that has two addresses.

export const STAGGER_MS = 250;

export interface AttemptsDeps {
  readonly clock: Clock;
  readonly timeoutMs: number;
  open(address: string): Socket;
  /** One of these two is called, once. No other socket and no timer is left then. */
  connected(socket: Socket, address: string): void;
  failed(attempts: readonly Attempt[]): void;
}

class Attempts {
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
