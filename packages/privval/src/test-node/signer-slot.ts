/**
 * Accepts the connections of signers for a test node. The node uses one connection at a time. The
 * others wait, as they would in the kernel's accept queue.
 *
 * A waiting connection is open at TCP level and gets no byte. When the current one is dropped, the
 * next is taken. If that one has closed in the meantime, it is skipped at once. If it hangs, it
 * costs the handshake timeout, as with a real node.
 */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { type Clock, Problem } from '@quorumsign/base';
import { parsePeerId, peerIdOf } from '../noise/peer-id.js';
import { type ConnectionFault, faultyHandshake } from './fault.js';
import { PullStream } from './pull-stream.js';
import { acceptNoiseLink, acceptSecretLink, createPlainLink, type SignerLink } from './signer-link.js';

export interface SlotConnection {
  readonly link: SignerLink;
  readonly stream: PullStream;
  /** 1 for the first connection that was used. */
  readonly number: number;
}

export interface SignerSlotOptions {
  /**
   * `tcp://host:port` (port 0: any free one), `unix:///path`, or `noise://SIGNERPEERID@host:port`.
   */
  readonly listen: string;
  readonly identitySeed: Uint8Array;
  readonly handshakeTimeoutMs: number;
}

export class SignerSlot {
  readonly #options: SignerSlotOptions;
  readonly #deps: { clock: Clock; randomBytes: (length: number) => Uint8Array };
  readonly #server: Server;
  readonly #queue: Socket[] = [];
  readonly #faults: ConnectionFault[] = [];
  readonly #waiters = new Set<(connection: SlotConnection | undefined) => void>();
  #handshaking: PullStream | undefined;
  #current: SlotConnection | undefined;
  #accepted = 0;
  #stopped = false;

  constructor(options: SignerSlotOptions, deps: { clock: Clock; randomBytes: (length: number) => Uint8Array }) {
    this.#options = options;
    this.#deps = deps;
    this.#server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
      // An error also shows as the end of the stream. Without a listener it would end the process.
      socket.on('error', () => undefined);
      this.#queue.push(socket);
      this.#pump();
    });
  }

  /** Starts listening. Rejects if the address is not available. */
  async start(): Promise<void> {
    await once(this.#server.listen(parseListen(this.#options.listen)), 'listening');
  }

  /** Drops all connections and stops listening. */
  async stop(): Promise<void> {
    this.#stopped = true;
    for (const socket of this.#queue.splice(0)) socket.destroy();
    this.#handshaking?.destroy();
    this.#current?.stream.destroy();
    this.#current = undefined;
    this.#wake(undefined);
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** The address that a signer dials. */
  get address(): string {
    const bound = this.#server.address();
    if (typeof bound !== 'object' || bound === null) return this.#options.listen;
    const host = bound.family === 'IPv6' ? `[${bound.address}]` : bound.address;
    if (!this.#options.listen.startsWith('noise://')) return `tcp://${host}:${bound.port}`;
    return `noise://${peerIdOf(this.#options.identitySeed)}@${host}:${bound.port}`;
  }

  get current(): SlotConnection | undefined {
    return this.#current;
  }

  /** Connections that wait for their turn. */
  get waiting(): number {
    return this.#queue.filter((socket) => !socket.destroyed).length;
  }

  /** Connections used so far. */
  get accepted(): number {
    return this.#accepted;
  }

  /**
   * The next connection gets this instead of a handshake. If there are several faults, each
   * connection takes one.
   */
  failNext(fault: ConnectionFault): void {
    this.#faults.push(fault);
  }

  /** The current connection, or the next. @throws Problem `NO_CONNECTION`, `STOPPED` */
  async connection(timeoutMs: number): Promise<SlotConnection> {
    if (this.#current !== undefined) return this.#current;
    const connection = await new Promise<SlotConnection | undefined>((resolve) => {
      const cancel = this.#deps.clock.setTimer(timeoutMs, () => settle(undefined));
      const settle = (found: SlotConnection | undefined) => {
        cancel();
        this.#waiters.delete(settle);
        resolve(found);
      };
      this.#waiters.add(settle);
    });
    if (connection !== undefined) return connection;
    throw this.#stopped
      ? new Problem('STOPPED', 'the test node is stopped')
      : new Problem('NO_CONNECTION', `no signer connected within ${timeoutMs} ms`);
  }

  /** Ends a connection. If it was the current one, the next is taken. */
  drop(connection: SlotConnection, how: 'close' | 'reset' = 'close'): void {
    if (how === 'reset') connection.stream.reset();
    else connection.stream.destroy();
    if (this.#current !== connection) return;
    this.#current = undefined;
    this.#pump();
  }

  #pump(): void {
    if (this.#stopped || this.#current !== undefined || this.#handshaking !== undefined) return;
    const socket = this.#queue.shift();
    if (socket === undefined) return;
    const stream = new PullStream(socket, this.#deps.clock);
    this.#handshaking = stream;
    this.#handshake(stream).then(
      (link) => {
        this.#handshaking = undefined;
        if (this.#stopped) return stream.destroy();
        this.#accepted += 1;
        this.#current = { link, stream, number: this.#accepted };
        this.#wake(this.#current);
      },
      () => {
        // A real node logs the error and accepts the next connection.
        stream.destroy();
        this.#handshaking = undefined;
        this.#pump();
      },
    );
  }

  async #handshake(stream: PullStream): Promise<SignerLink> {
    if (this.#options.listen.startsWith('unix://')) return createPlainLink(stream);
    const timeoutMs = this.#options.handshakeTimeoutMs;
    const fault = this.#faults.shift();
    if (fault !== undefined) {
      stream.write(faultyHandshake(fault, await stream.read(35, timeoutMs)));
      await stream.read(Number.MAX_SAFE_INTEGER, timeoutMs);
    }
    const { identitySeed } = this.#options;
    const { randomBytes } = this.#deps;
    const signerPeerId = pinnedSigner(this.#options.listen);
    if (signerPeerId !== undefined)
      return acceptNoiseLink(stream, { identitySeed, signerPeerId, randomBytes, timeoutMs });
    return acceptSecretLink(stream, { identitySeed, ephemeralSecret: randomBytes(32), timeoutMs });
  }

  #wake(connection: SlotConnection | undefined): void {
    for (const settle of [...this.#waiters]) settle(connection);
  }
}

/** The signer's peer id from `noise://SIGNERPEERID@host:port`. Undefined for other addresses. */
function pinnedSigner(listen: string): Uint8Array | undefined {
  const [, peerId] = /^noise:\/\/([^@]+)@/.exec(listen) ?? [];
  return peerId === undefined ? undefined : parsePeerId(peerId);
}

function parseListen(listen: string): { path: string } | { host: string; port: number } {
  if (listen.startsWith('unix://')) return { path: listen.slice('unix://'.length) };
  const url = new URL(listen.replace(/^(tcp|noise):/, 'http:'));
  return { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(url.port) };
}
