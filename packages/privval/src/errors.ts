/**
 * Everything that can go wrong between a node and this signer, as stable codes.
 *
 * Operators search for the codes, so a code never changes its meaning. The first four codes are
 * problems of the configuration. Each other error ends one connection, which is then dialled again.
 * It does not stop the process. Messages never contain key material or message contents.
 */

export type PrivvalErrorDetail =
  /** The configured address cannot be used. */
  | { readonly code: 'ADDRESS_INVALID'; readonly address: string; readonly problem: string }
  /** The server for nodes cannot listen on its address. */
  | { readonly code: 'LISTEN_FAILED'; readonly address: string; readonly reason: string }
  /** The server for nodes cannot use its certificate, its key or its client CA. */
  | { readonly code: 'TLS_FILES'; readonly problem: string }
  /** An option is out of range. */
  | { readonly code: 'OPTION_INVALID'; readonly option: string; readonly expected: string; readonly found: string }
  /** DNS says that the node's name has no address. */
  | { readonly code: 'DNS_NOT_FOUND'; readonly problem: string }
  /** DNS is slow or fails, and no last known address of the node accepts a connection. */
  | { readonly code: 'DNS_FAILED'; readonly problem: string }
  /** The connection went to the node's last known address, and DNS has since given another. */
  | { readonly code: 'DNS_CHANGED'; readonly host: string; readonly address: string }
  /** Nothing accepts connections at the address. */
  | { readonly code: 'CONNECT_FAILED'; readonly reason: string }
  /** The address did not answer at all. A firewall may block it, or the host may be down. */
  | { readonly code: 'CONNECT_TIMEOUT'; readonly timeoutMs: number }
  /** The node, or the network, ended an established connection. */
  | { readonly code: 'CONNECTION_CLOSED'; readonly reason: string }
  /** The node began a handshake and did not finish it. */
  | { readonly code: 'HANDSHAKE_TIMEOUT'; readonly timeoutMs: number }
  /**
   * The peer does not speak the expected protocol, SecretConnection or Noise. Often another service
   * listens there.
   */
  | { readonly code: 'HANDSHAKE_MALFORMED'; readonly expected: string }
  /** The peer sent this signer's own ephemeral key back. */
  | { readonly code: 'HANDSHAKE_REFLECTED' }
  /** The peer sent an X25519 point of low order. Everyone would know the shared secret. */
  | { readonly code: 'HANDSHAKE_LOW_ORDER_KEY' }
  /** The peer does not hold the identity key that it claims, or somebody sits in between. */
  | { readonly code: 'HANDSHAKE_SIGNATURE_INVALID' }
  /** The peer has another identity than the one that is pinned in the address. */
  | { readonly code: 'PEER_IDENTITY_MISMATCH'; readonly expected: string; readonly found: string }
  /**
   * The connection closed right after a good handshake. The node probably pins another signer.
   */
  | { readonly code: 'SIGNER_NOT_PINNED'; readonly own: string }
  /** The node asks for another chain than this signer has for it. */
  | { readonly code: 'OTHER_CHAIN'; readonly found: string }
  /** A sealed frame was altered, or belongs to another connection. */
  | { readonly code: 'FRAME_TAG_INVALID' }
  /** An authentic frame claims more data than a frame holds. */
  | { readonly code: 'FRAME_LENGTH_INVALID'; readonly foundBytes: number; readonly limitBytes: number }
  /** 2^64 frames were sent in one direction. */
  | { readonly code: 'FRAME_COUNTER_EXHAUSTED' }
  /** A request is longer than `requestBytesMax`. */
  | { readonly code: 'MESSAGE_TOO_LARGE'; readonly foundBytes: number; readonly limitBytes: number }
  /** A request is not protobuf, or not a privval message. */
  | { readonly code: 'MESSAGE_MALFORMED'; readonly offset: number; readonly problem: string }
  /** The node sent far more data before it had its answer. Nodes ask one thing at a time. */
  | { readonly code: 'REQUEST_PIPELINED'; readonly limitBytes: number }
  /** The node used this connection and then fell silent. A live node pings every 3.3 s. */
  | { readonly code: 'NODE_SILENT'; readonly silentMs: number }
  /** A bug of this signer: the reply is too long for nodes. */
  | { readonly code: 'REPLY_TOO_LARGE'; readonly foundBytes: number; readonly limitBytes: number }
  /** A bug of this signer: the backend's outcome does not fit the request. */
  | { readonly code: 'BACKEND_OUTCOME_INVALID'; readonly problem: string };

export type PrivvalErrorCode = PrivvalErrorDetail['code'];

/** A failure of a node connection or of its configuration. */
export class PrivvalError extends Error {
  override readonly name = 'PrivvalError';
  readonly detail: PrivvalErrorDetail;

  constructor(detail: PrivvalErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }

  get code(): PrivvalErrorCode {
    return this.detail.code;
  }
}

function describe(detail: PrivvalErrorDetail): string {
  switch (detail.code) {
    case 'ADDRESS_INVALID':
      return `node address ${JSON.stringify(detail.address)}: ${detail.problem}; use tcp://host:port, unix:///path or noise://PEERID@ip:port`;
    case 'LISTEN_FAILED':
      return `cannot listen at ${detail.address} (${detail.reason}); check that the address is on this machine and not in use`;
    case 'TLS_FILES':
    case 'DNS_NOT_FOUND':
    case 'DNS_FAILED':
      return detail.problem;
    case 'DNS_CHANGED':
      return `DNS says that ${detail.host} has moved away from its last known address ${detail.address}; dialling the new one`;
    case 'OPTION_INVALID':
      return `${detail.option} must be ${detail.expected}, found ${detail.found}`;
    case 'CONNECT_FAILED':
      return `nothing accepts a connection (${detail.reason}); check that the node runs and its priv_validator_laddr`;
    case 'CONNECT_TIMEOUT':
      return `no answer within ${detail.timeoutMs} ms; check the host and firewalls on the way`;
    case 'CONNECTION_CLOSED':
      return `the node's end of the connection closed (${detail.reason})`;
    case 'HANDSHAKE_TIMEOUT':
      return `the node began a handshake and did not finish it within ${detail.timeoutMs} ms`;
    case 'HANDSHAKE_MALFORMED':
      return `expected ${detail.expected}; check that the address is a node's priv_validator_laddr`;
    case 'HANDSHAKE_REFLECTED':
      return 'the peer sent our own ephemeral key back; check that the address is not an echo service';
    case 'HANDSHAKE_LOW_ORDER_KEY':
      return 'the peer sent an ephemeral key of low order; it is not an honest node';
    case 'HANDSHAKE_SIGNATURE_INVALID':
      return 'the peer did not prove its identity key; somebody may be in between';
    case 'PEER_IDENTITY_MISMATCH':
      return `expected the identity ${detail.expected}, found ${detail.found}; is it another node, or was its key replaced? A node that listens on tcp:// has a new one at each start and cannot be pinned`;
    case 'SIGNER_NOT_PINNED':
      return `the node closed the connection right after a good handshake; its priv_validator_laddr probably pins another signer than ours, ${detail.own}. A relay needs that id under cosigners in its relay.yaml`;
    case 'OTHER_CHAIN':
      return `the node asks for chain ${detail.found}, and quorumsign.yaml has this node under another one; correct that, and run quorumsign config reload. Until then other cosigners have to serve it`;
    case 'FRAME_TAG_INVALID':
      return 'a sealed frame does not authenticate; it was altered on the way';
    case 'FRAME_LENGTH_INVALID':
      return `a frame claims ${detail.foundBytes} bytes of data, expected at most ${detail.limitBytes}`;
    case 'FRAME_COUNTER_EXHAUSTED':
      return 'the frame counter is used up; a new connection is needed';
    case 'MESSAGE_TOO_LARGE':
      return `the request has ${detail.foundBytes} bytes, and the limit is ${detail.limitBytes}. Check that it comes from your node. If it is a proposal, make the node propose fewer transactions: lower size under [mempool] in its config.toml`;
    case 'MESSAGE_MALFORMED':
      return `not a privval message: ${detail.problem} at byte ${detail.offset}`;
    case 'REQUEST_PIPELINED':
      return `more than ${detail.limitBytes} bytes came before the answer; a node asks one thing at a time`;
    case 'NODE_SILENT':
      return `no request or ping for ${detail.silentMs} ms; a live node pings every 3.3 s`;
    case 'REPLY_TOO_LARGE':
      return `a reply of ${detail.foundBytes} bytes, nodes read at most ${detail.limitBytes}; report this bug`;
    case 'BACKEND_OUTCOME_INVALID':
      return `the signing backend broke its contract: ${detail.problem}; report this bug`;
  }
}
