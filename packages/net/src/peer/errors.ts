/**
 * Failures that the transport throws at its caller. Problems on the wire are not thrown. They end
 * the connection, and the reason is in `disconnected` and in the status.
 */

export type PeerErrorDetail =
  /** An option is out of bounds or contradicts another. */
  | { readonly code: 'OPTIONS'; readonly what: string; readonly expected: string; readonly found: string }
  /** The listen address could not be bound; `cause` says why. */
  | { readonly code: 'LISTEN'; readonly address: string; readonly reason: string }
  /** The caller gave `send` a frame above `FRAME_BYTES_MAX`. This is a bug of the caller. */
  | { readonly code: 'FRAME_TOO_LARGE'; readonly frameBytes: number; readonly frameBytesMax: number }
  /** The bytes on the stream are not exactly one packet. */
  | { readonly code: 'PACKET_MALFORMED'; readonly reason: string }
  /** A peer has not answered a question. */
  | { readonly code: 'UNANSWERED'; readonly peer: string; readonly reason: string }
  /** `start` was called a second time. */
  | { readonly code: 'LIFECYCLE'; readonly reason: string };

export type PeerErrorCode = PeerErrorDetail['code'];

/** A failure of the transport; see {@link PeerErrorDetail} for the codes. */
export class PeerError extends Error {
  override readonly name = 'PeerError';
  readonly detail: PeerErrorDetail;

  constructor(detail: PeerErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }

  get code(): PeerErrorCode {
    return this.detail.code;
  }
}

function describe(detail: PeerErrorDetail): string {
  switch (detail.code) {
    case 'OPTIONS':
      return `${detail.what}: expected ${detail.expected}, found ${detail.found}`;
    case 'LISTEN':
      return `cannot listen on ${detail.address} (${detail.reason}); check peer.listen and that no other process holds the port`;
    case 'FRAME_TOO_LARGE':
      return `expected a frame of at most ${detail.frameBytesMax} bytes, found ${detail.frameBytes}`;
    case 'PACKET_MALFORMED':
      return `expected one packet, found ${detail.reason}`;
    case 'UNANSWERED':
      return `${detail.peer} gave no answer: ${detail.reason}`;
    case 'LIFECYCLE':
      return detail.reason;
  }
}
