/** `@quorumsign/privval/socket/internal`: both ends of the socket protocol, for the relay. It loads no gRPC. */

export type { NodeChannel } from './channel/node-channel.js';
export { openSocketChannel } from './channel/socket-channel.js';
export { createNodeDialer } from './dialer/create-node-dialer.js';
export { DEFAULT_REQUEST_BYTES_MAX } from './dialer/dialer-options.js';
export type { DialerState, NodeDialer } from './dialer/node-dialer.js';
export { PrivvalError } from './errors.js';
export { isLoopback } from './grpc/listen-address.js';
export { decodeReply, encodeKeyRequest, encodeRelayPing } from './messages/asking.js';
export { DelimitedReader, encodeDelimited } from './messages/framing.js';
export type { NodeReply, NodeRequest, RelayNote } from './messages/node-message.js';
export { encodeReply, REPLY_BYTES_MAX } from './messages/reply-encoder.js';
export { decodeRequest } from './messages/request-decoder.js';
export { secretConnectionIdOf, secretConnectionIdOfKey } from './noise/peer-id.js';
export type { HandledMessage } from './requests/request-handler.js';
export { checkProposal, checkVote } from './requests/sign-checks.js';
export { importPublicKey, importSecretKey, KEY_BYTES } from './secret-connection/raw-keys.js';
export { SecretConnection } from './secret-connection/secret-connection.js';
