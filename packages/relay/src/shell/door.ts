/**
 * Takes the connections of one port. A connection becomes a link when it has proved a listed identity.
 * Until then it can hold one place for a few seconds, and cost one handshake.
 */

import type { KeyObject } from 'node:crypto';
import type { Socket } from 'node:net';
import type { Clock, Problem } from '@quorumsign/base';
import { ConnectionPlaces, peerKey } from '@quorumsign/net/port-guard';
import {
  DelimitedReader,
  decodeReply,
  encodeDelimited,
  REPLY_BYTES_MAX,
  REQUEST_BYTES_MAX,
  SecretConnection,
  SocketChannel,
  type SocketOpener,
  secretConnectionIdOfKey,
} from '@quorumsign/privval';
import { COSIGNERS_MAX } from '../config.js';
import type { ChainRelay } from '../core/chain-relay.js';
import type { Link } from '../core/link.js';

/** One address can keep a quarter of the places, and all cosigners may be behind one. */
export const PLACES = 4 * COSIGNERS_MAX;
const HANDSHAKE_MS_MAX = 5000;
/** A handshake takes about a millisecond. With this pause after each, no vote waits for more than one. */
const HANDSHAKE_PAUSE_MS = 5;

export interface DoorDeps {
  readonly clock: Clock;
  readonly identityKey: KeyObject;
  readonly chain: Pick<ChainRelay, 'admit' | 'receive' | 'drop'>;
  nameOf(id: string): string | undefined;
  refused(from: string, reason: string, id?: string): void;
}

export class Door {
  readonly #deps: DoorDeps;
  readonly #places: ConnectionPlaces;
  /** Those that have sent something, each with the function that begins its handshake. */
  readonly #queue = new Map<Socket, () => void>();
  readonly #ids = new Map<Link, string>();
  #cancelPause: (() => void) | undefined;

  constructor(deps: DoorDeps) {
    this.#deps = deps;
    this.#places = new ConnectionPlaces(PLACES, (from) =>
      deps.refused(from, 'too many connections have proved no identity'),
    );
  }

  take(socket: Socket): void {
    const from = socket.remoteAddress ?? 'unknown';
    const cancelDeadline = this.#deps.clock.setTimer(HANDSHAKE_MS_MAX, () => {
      this.#deps.refused(from, `no handshake within ${HANDSHAKE_MS_MAX} ms`);
      socket.destroy();
    });
    // A probe of the port may end with a reset. The channel reports all later errors.
    socket.on('error', () => {});
    socket.once('close', () => {
      cancelDeadline();
      this.#queue.delete(socket);
    });
    socket.once('data', (chunk: Buffer) => {
      socket.pause().unshift(chunk);
      this.#queue.set(socket, () => this.#shakeHands(socket, from, cancelDeadline));
      if (this.#cancelPause === undefined) this.#next();
    });
    this.#places.take(socket);
  }

  /** Ends the links of identities that are no longer listed. */
  review(): void {
    for (const [link, id] of this.#ids)
      if (this.#deps.nameOf(id) !== link.name) this.#deps.chain.drop(link, 'relay.yaml no longer lists it');
  }

  close(): void {
    this.#cancelPause?.();
    this.#places.clear();
  }

  #next(): void {
    const [waiting] = this.#queue;
    this.#cancelPause = undefined;
    if (waiting === undefined) return;
    const [socket, begin] = waiting;
    this.#queue.delete(socket);
    begin();
    this.#cancelPause = this.#deps.clock.setTimer(HANDSHAKE_PAUSE_MS, () => this.#next());
  }

  #shakeHands(socket: Socket, from: string, cancelDeadline: () => void): void {
    const { identityKey, chain, nameOf, refused } = this.#deps;
    const layer = new SecretConnection({ identityKey });
    const reader = new DelimitedReader(REPLY_BYTES_MAX);
    let link: Link | undefined;
    let hasReplied = false;
    const channel = new SocketChannel(accepted(socket), () => layer, {
      onConnected: () => socket.resume(),
      onFirstByte: () => {},
      onSecured: () => {
        const id = secretConnectionIdOfKey(layer.peerKey ?? new Uint8Array());
        const name = nameOf(id);
        if (name === undefined) {
          refused(from, 'its id is not under cosigners in relay.yaml', id);
          channel.destroy();
          return;
        }
        cancelDeadline();
        this.#places.prove(peerKey(socket));
        const admitted = chain.admit(name, {
          send: (message) => channel.send(encodeDelimited(message)),
          close: () => channel.destroy(),
        });
        link = admitted;
        this.#ids.set(admitted, id);
        socket.once('close', () => this.#ids.delete(admitted));
      },
      // The channel ends itself at an error of the reader or the decoder.
      onBytes: (bytes) => {
        hasReplied = true;
        reader.push(bytes);
        for (let message = reader.next(); link && message; message = reader.next())
          chain.receive(link, decodeReply(message));
      },
      onClosed: (error) => {
        // A `send` can end the channel, and the core must not be entered from within itself.
        queueMicrotask(() => {
          // A cosigner that pins another id may have proved its own first.
          if (!hasReplied) refused(from, handshakeWords(error));
          if (link !== undefined) chain.drop(link, wordsOf(error));
        });
      },
    });
  }
}

function accepted(socket: Socket): SocketOpener {
  return {
    // No reset at the end, because TCP would not send a lost one again.
    isTcp: false,
    // The relay forwards the largest request of a node, and a link has few at a time.
    unsentBytesMax: 2 * REQUEST_BYTES_MAX,
    served: () => {},
    open: ({ connected }) => {
      queueMicrotask(() => connected(socket));
      return () => socket.destroy();
    },
  };
}

/** These two messages speak of a node, and here the other end is a cosigner. */
function wordsOf({ code, text, message }: Problem): string {
  if (code === 'MESSAGE_TOO_LARGE') return text.replace('the request', 'its reply');
  return code === 'CONNECTION_CLOSED'
    ? text.replace("the node's end of the connection closed", 'the connection has ended')
    : message;
}

function handshakeWords({ code }: Problem): string {
  return code === 'CONNECTION_CLOSED'
    ? "the handshake was not finished. If this is a cosigner, compare the id in its address with the relay's"
    : `this is no handshake of a cosigner (${code})`;
}
