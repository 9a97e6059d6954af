/**
 * One ordered, authenticated stream of packets with one peer, no matter which end dialled. The
 * handshake and the connection are built on it. The gRPC ends (`grpc-dial.ts`, `grpc-listen.ts`)
 * implement it.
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
