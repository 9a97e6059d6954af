/**
 * Carries frames from cosigner to cosigner. Each pair has one long-lived stream, ordered and
 * authenticated.
 *
 * The transport does not look into the frames. It guarantees:
 * - Frames of one connection arrive in order and once.
 * - The peer is the one that its certificate names.
 * - A frame never moves from one connection to the next.
 *
 * The transport never queues frames for a peer that is not connected. Then `send` returns false,
 * and the frame is dropped.
 */

import type { Clock, Logger } from '@quorumsign/base';
import type { Seats } from './seats.js';

/**
 * Largest frame: 4 MiB. For a larger one, the sender throws an error, and a receiver closes the
 * connection.
 */
export const FRAME_BYTES_MAX = 4 * 1024 * 1024;
/** Bytes queued for one peer: 64 MiB. Above that, `send` drops the frame. */
export const SEND_QUEUE_BYTES_MAX = 64 * 1024 * 1024;

/** Largest answer: 512 KiB. Frames for signing wait behind it. */
export const ANSWER_BYTES_MAX = 512 * 1024;

/** Another cosigner, and where it listens. */
export interface PeerAddress {
  readonly name: string;
  /** `host:port`; an IPv6 address in brackets. */
  readonly address: string;
}

/** One connection with one peer, from handshake to loss. */
export interface PeerConnection {
  readonly peer: string;
  /**
   * 16 bytes, lower-case hex: a hash over random bytes of both ends. It is the same at both ends,
   * and always new.
   */
  readonly connectionId: string;
  /** The peer process's boot id, 16 bytes, lower-case hex. */
  readonly bootId: string;
  /** The protocol version that both ends agreed on, see `PROTOCOL_VERSION`. */
  readonly protocolVersion: number;
}

/**
 * Called synchronously, in order. `connected` comes before any frame, and `disconnected` after the
 * last one.
 */
export interface PeerEvents {
  /** Decides between two processes of one name. Missing: all have the same standing. */
  readonly seats?: Seats | undefined;
  connected(connection: PeerConnection): void;
  frame(connection: PeerConnection, frame: Uint8Array): void;
  /**
   * `reason` is for the log: 'reset', 'silent', 'replaced', 'removed', 'protocol', 'closed' and
   * others, with details.
   */
  disconnected(connection: PeerConnection, reason: string): void;
  /**
   * A peer asks something that is not part of signing. Missing: no question is answered.
   *
   * @param answer - must be called once: with the answer, at most `ANSWER_BYTES_MAX`, or with
   *   undefined if there is none
   */
  question?(connection: PeerConnection, question: Uint8Array, answer: (answer: Uint8Array | undefined) => void): void;
}

export interface PeerTransport {
  /** Listens and begins to dial; resolves when listening. */
  start(events: PeerEvents): Promise<void>;
  /**
   * Queues a frame for `peer`. Returns false, and sends nothing, if there is no connection or its
   * queue is full.
   */
  send(peer: string, frame: Uint8Array): boolean;
  /**
   * Asks a peer something that is not part of signing.
   *
   * @param question - at most 2 KiB, so that it fits into a control message
   * @throws Problem `UNANSWERED`
   */
  ask(peer: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array>;
  /**
   * Replaces the list of all other cosigners. Before `start`, it replaces the list of the options.
   * After `stop`, it has no effect.
   *
   * - A new peer is dialled or accepted at once.
   * - A peer that is no longer in the list is notified, and disconnected. From now on it is
   *   refused.
   * - A new address is for the next dial, and an open connection stays. If there is none, the new
   *   address is dialled at once.
   * - Other peers notice nothing.
   *
   * @throws Problem `OPTIONS` if the list is invalid; then nothing has changed
   */
  setPeers(peers: readonly PeerAddress[]): void;
  /** Closes everything, also what is left of removed peers. No timer or socket is left. */
  stop(): Promise<void>;
  status(): readonly PeerStatus[];
}

export interface PeerStatus {
  readonly name: string;
  readonly connected: boolean;
  /**
   * Smoothed round trip of the transport's own pings, in milliseconds; undefined before the first
   * one.
   */
  readonly rttMs: number | undefined;
  /** Why the last attempt or connection ended. This text is for the operator. */
  readonly lastError: string | undefined;
  /**
   * When the peer's certificate expires; undefined before the first connection, and in the
   * in-memory implementation.
   */
  readonly certificateNotAfter: Date | undefined;
}

/** Unpredictable bytes, like those of `crypto.randomBytes`. */
export type RandomBytes = (length: number) => Uint8Array;

/** Time, randomness and a logger. They are chosen once, in the composition root. */
export interface PeerDependencies {
  readonly clock: Clock;
  readonly random: RandomBytes;
  readonly logger: Logger;
}

/**
 * One ordered, authenticated stream of packets with one peer, no matter which end dialled. The
 * handshake and the connection are built on it. `grpc-dial.ts` and `grpc-listen.ts` implement it.
 */
export interface PacketStream {
  /** Whether frames share packets, see `bundler.ts`. */
  readonly wantsBundles?: boolean;
  /**
   * All bytes received from the peer so far, including unfinished packets and the overhead of TLS.
   */
  bytesRead(): number;
  /**
   * Queues a packet. Calls `written` when the packet has been given to the socket. If the stream
   * closes before that, `written` is never called.
   */
  write(packet: Buffer, written: () => void): void;
  /** Nothing more will be written. The data that is queued is still sent. */
  end(): void;
  /** Closes the socket now. */
  destroy(): void;
}

export interface PacketStreamEvents {
  packet(bytes: Uint8Array): void;
  /** Called once, as the last event. `reason` is in words. */
  closed(reason: string): void;
}
