/**
 * One ordered, authenticated stream of packets with one peer, no matter which end dialled. The
 * handshake and the connection are built on it. The gRPC ends (`grpc-dial.ts`, `grpc-listen.ts`)
 * implement it.
 */

export interface PacketStream {
  /**
   * All bytes received from the peer so far, including unfinished packets and the overhead of TLS.
   */
  bytesRead(): number;
  /**
   * Queues a packet. Calls `written` when the packet has been given to the socket. If the stream
   * closes before that, `written` is never called. At the dialling end, gRPC itself may still hold
   * up to 1 MiB for which `written` has been called.
   */
  write(packet: Buffer, written: () => void): void;
  /** Runs this when the event loop has read all that has arrived. Missing: frames are not bundled. */
  afterTurn?(run: () => void): void;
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
