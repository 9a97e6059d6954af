/**
 * A {@link NodeChannel} over a tcp or unix socket and a security layer.
 *
 * Reads and writes happen in the same turn of the event loop as the event that caused them. Errors
 * of a connected socket are translated only here.
 */

import type { Socket } from 'node:net';
import { isProblem, type Problem } from '@quorumsign/base';
import { connectionClosed } from '../problems.js';
import type { ChannelEvents, NodeChannel, SecurityLayer } from './node-channel.js';
import type { SocketOpener } from './socket-opener.js';

/**
 * Replies are small, and only one is sent at a time. If this much is waiting to be sent, the node
 * has stopped reading.
 */
const UNSENT_BYTES_MAX = 1024 * 1024;

/**
 * Connects a socket and runs a layer's handshake over it. The layer is made only then: its keys cost
 * more than a dial, and a node that is down is dialled every second.
 */
export class SocketChannel implements NodeChannel {
  readonly limitsConnect: boolean;
  readonly #opener: SocketOpener;
  readonly #createLayer: () => SecurityLayer;
  readonly #events: ChannelEvents;
  readonly #cancelOpen: () => void;
  #socket: Socket | undefined;
  #created: SecurityLayer | undefined;
  #received = false;
  #announced = false;
  #ended = false;

  constructor(opener: SocketOpener, createLayer: () => SecurityLayer, events: ChannelEvents) {
    this.limitsConnect = opener.isTcp;
    this.#opener = opener;
    this.#createLayer = createLayer;
    this.#events = events;
    this.#cancelOpen = opener.open({
      connected: (socket) => this.#guard(() => this.#onConnect(socket)),
      failed: (error) => this.#fail(error),
    });
  }

  send(bytes: Uint8Array): void {
    if (this.#ended || this.#socket === undefined) return;
    this.#opener.served();
    this.#socket.write(this.#layer.seal(bytes));
    if (this.#socket.writableLength > (this.#opener.unsentBytesMax ?? UNSENT_BYTES_MAX))
      this.#fail(connectionClosed('the node does not read its replies'));
  }

  /**
   * A node notices a reset one or two tries earlier than an end of stream. Between tries it pauses
   * for 100 ms. Unix sockets have no reset. They need none, because the first write to a closed one
   * fails.
   */
  destroy(how?: 'reliably'): void {
    this.#ended = true;
    this.#cancelOpen();
    if (this.#opener.isTcp && how === undefined) this.#socket?.resetAndDestroy();
    else this.#socket?.destroy();
  }

  get #layer(): SecurityLayer {
    this.#created ??= this.#createLayer();
    return this.#created;
  }

  #onConnect(socket: Socket): void {
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => this.#guard(() => this.#onData(socket, chunk)));
    socket.on('end', () => this.#fail(connectionClosed('end of stream')));
    socket.on('error', (cause: NodeJS.ErrnoException) =>
      this.#fail(connectionClosed(cause.code ?? cause.message, { cause })),
    );
    socket.on('close', () => this.#fail(connectionClosed('closed')));
    this.#events.onConnected();
    if (this.#ended) return;
    const hello = this.#layer.hello();
    if (hello.length > 0) socket.write(hello);
    this.#announceSecured();
  }

  #onData(socket: Socket, chunk: Buffer): void {
    if (this.#ended) return;
    if (!this.#received) {
      this.#received = true;
      if (!this.#announced) this.#events.onFirstByte();
    }
    const { send, plain } = this.#layer.receive(chunk);
    if (send !== undefined) socket.write(send);
    this.#announceSecured();
    for (const bytes of plain) {
      if (this.#ended) return;
      this.#events.onBytes(bytes);
    }
  }

  #announceSecured(): void {
    if (this.#announced || !this.#layer.secured) return;
    this.#announced = true;
    this.#events.onSecured();
  }

  /**
   * Ends the channel if the peer's bytes caused an error. Any other error is a bug and must not be
   * swallowed.
   */
  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!isProblem(error, 'node')) throw error;
      this.#fail(error);
    }
  }

  #fail(error: Problem): void {
    if (this.#ended) return;
    this.destroy();
    this.#events.onClosed(error);
  }
}
