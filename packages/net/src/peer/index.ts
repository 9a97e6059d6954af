export type { PeerTlsIdentity } from './grpc-service.js';
export { createGrpcTransport, type GrpcPeerTransport } from './grpc-transport.js';
export { PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from './hello.js';
export { Links } from './links.js';
export { checkPeers, type MemberOptions, SILENCE_MS_MAX } from './options.js';
export type { Seats } from './seats.js';
export type { PacketStream, PacketStreamEvents, PeerDependencies } from './transport.js';
export {
  ANSWER_BYTES_MAX,
  FRAME_BYTES_MAX,
  type PeerAddress,
  type PeerConnection,
  type PeerEvents,
  type PeerStatus,
  type PeerTransport,
  SEND_QUEUE_BYTES_MAX,
} from './transport.js';
