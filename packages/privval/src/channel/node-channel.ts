/**
 * An ordered, protected byte stream to one node. This is all that request handling needs of a
 * connection, whatever the transport is.
 *
 * Events come in this order: `onConnected` once, `onFirstByte` once, `onSecured` once, then
 * `onBytes`. `onClosed` may come once at any time, and no event follows it. After `destroy` no
 * event follows at all. An unprotected channel is secured as soon as it is connected. It has no
 * `onFirstByte`.
 */

import type { Problem } from '@quorumsign/base';

export interface ChannelEvents {
  /**
   * The transport is connected. The node may not have noticed it: a standby waits in this state,
   * perhaps for hours.
   */
  onConnected(): void;
  /** The node has sent its first byte. From here on it must go on with the handshake. */
  onFirstByte(): void;
  /** Requests may come, and replies may be sent. */
  onSecured(): void;
  /** Plain bytes, owned by the receiver. */
  onBytes(bytes: Uint8Array): void;
  /** The node or an error has ended the channel. It is already destroyed. */
  onClosed(error: Problem): void;
}

export interface NodeChannel {
  /**
   * True if the channel itself limits the time to connect. Only the channel knows when a name has
   * been resolved. Otherwise the dialer counts `CONNECT_TIMEOUT_MS` from the dial.
   */
  readonly limitsConnect?: boolean;
  /** Protects and sends bytes, in order. Ignored after the end. */
  send(bytes: Uint8Array): void;
  /**
   * Ends the connection at once, in both directions. It sends a reset if the transport has one. A
   * half-closed connection would cost the node seconds.
   *
   * @param how - `reliably`: with an end of stream. TCP sends that again if it is lost, but never a reset
   */
  destroy(how?: 'reliably'): void;
}

/** Begins to connect. A failure comes as `onClosed`, never synchronously. */
export type OpenChannel = (events: ChannelEvents) => NodeChannel;

// The protection between a socket and the privval messages. It has no socket itself: bytes go in,
// and bytes come out.
//
// There is one implementation for each kind of address: SecretConnection for tcp, Noise for
// `noise://`, and none for unix. A layer is used for one connection. After any error it must not be
// used again, and the connection is destroyed.

/** The result of received bytes. */
export interface LayerOutput {
  /** The caller must send this before anything else. */
  readonly send: Uint8Array | undefined;
  /** Plain bytes for the message reader, in order. */
  readonly plain: readonly Uint8Array[];
}

export interface SecurityLayer {
  /** The first bytes to send, as soon as the transport is connected. Empty if there are none. */
  hello(): Uint8Array;
  /** Whether the handshake is complete. Only then may `seal` be called. */
  readonly secured: boolean;
  /** Consumes bytes from the transport. @throws Problem `node` with a handshake or frame code */
  receive(chunk: Uint8Array): LayerOutput;
  /** Protects bytes for the transport. @throws Problem `FRAME_COUNTER_EXHAUSTED` */
  seal(bytes: Uint8Array): Uint8Array;
}

/** No protection, for unix sockets. The permissions of the socket file protect them. */
export class PlainLayer implements SecurityLayer {
  readonly secured = true;

  hello(): Uint8Array {
    return new Uint8Array(0);
  }

  receive(chunk: Uint8Array): LayerOutput {
    return { send: undefined, plain: [chunk] };
  }

  seal(bytes: Uint8Array): Uint8Array {
    return bytes;
  }
}
