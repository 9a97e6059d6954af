/**
 * An ordered, protected byte stream to one node. This is all that request handling needs of a
 * connection, whatever the transport is.
 *
 * Events come in this order: `onConnected` once, `onFirstByte` once, `onSecured` once, then
 * `onBytes`. `onClosed` may come once at any time, and no event follows it. After `destroy` no
 * event follows at all. An unprotected channel is secured as soon as it is connected. It has no
 * `onFirstByte`.
 */

import type { PrivvalError } from '../errors.js';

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
  onClosed(error: PrivvalError): void;
}

export interface NodeChannel {
  /**
   * True if the channel itself limits the time to connect. Only the channel knows when a name has
   * been resolved. Otherwise the dialer counts `connectTimeoutMs` from the dial.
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
