/**
 * The gRPC service `quorumsign.peer.v1.Peer` with its one method, and the channel settings of both
 * ends. `packet.ts` encodes and decodes the packets. gRPC only passes the bytes through, without a
 * copy and without checks.
 */

import { constants } from 'node:crypto';
import type { Http2Session } from 'node:http2';
import type { SecureContextOptions } from 'node:tls';
import type { ChannelOptions, ServiceDefinition } from '@grpc/grpc-js';
import { bytesMethod } from '../grpc-guard/bytes-method.js';
import { PACKET_OVERHEAD_BYTES } from './packet.js';
import { FRAME_BYTES_MAX } from './transport.js';

export const EXCHANGE_PATH = '/quorumsign.peer.v1.Peer/Exchange';

export const PEER_SERVICE: ServiceDefinition = {
  Exchange: bytesMethod(EXCHANGE_PATH, { requestStream: true, responseStream: true }),
};

/**
 * HTTP/2 window of both ends: two of the largest frames. So a frame never stops half-way to wait
 * for a window update.
 */
const FLOW_CONTROL_WINDOW_BYTES = 2 * FRAME_BYTES_MAX;

/**
 * HTTP/2 does not read while a write waits, so two ends that both wait would never go on. With room for
 * a whole window and its framing, no write to an honest peer waits.
 */
export const UNSENT_BYTES_MAX: number = FLOW_CONTROL_WINDOW_BYTES + 1024 * 1024;

/**
 * gRPC's own limit is a little above ours. So a frame just above our limit is refused with our own
 * message.
 */
const MESSAGE_BYTES_MAX = FRAME_BYTES_MAX + PACKET_OVERHEAD_BYTES + 64 * 1024;

export const SERVER_OPTIONS: ChannelOptions = {
  'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
  'grpc.max_send_message_length': -1,
  'grpc.enable_channelz': 0,
};

/** A server of grpc-js reads none of the further options. */
export const CHANNEL_OPTIONS: ChannelOptions = {
  ...SERVER_OPTIONS,
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
  // There is one stream, and gRPC never repeats it. If a frame is lost, the caller must send it
  // again.
  'grpc.enable_retries': 0,
  // Otherwise gRPC calls a packet written while it still waits there, and frames would not be bundled.
  'grpc.per_rpc_retry_buffer_size': 0,
  // Each dial has its own channel and socket. So gRPC's backoff never delays ours.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.service_config_disable_resolution': 1,
  // Proxies from the environment are for other traffic.
  'grpc.enable_http_proxy': 0,
};

/** Does for a server what `grpc-node.flow_control_window` does for a client. */
export function widenWindow(session: Http2Session | undefined): void {
  if (session === undefined || session.destroyed) return;
  // Once for a connection: Node.js ends one with too many settings that wait for their ACK.
  if ((session.state.effectiveLocalWindowSize ?? 0) >= FLOW_CONTROL_WINDOW_BYTES) return;
  session.settings({ initialWindowSize: FLOW_CONTROL_WINDOW_BYTES });
  session.setLocalWindowSize(FLOW_CONTROL_WINDOW_BYTES);
}

// The TLS settings of both ends. Only TLS 1.3 is allowed. Both ends must show a certificate, and
// only the cluster's authority is accepted.
//
// We set this on our own sockets and then give the sockets to gRPC, because gRPC's own options
// still accept TLS 1.2. So nothing depends on the process-wide minimum.

/** PEM of the cluster's authority, of this cosigner's certificate, and of its key (secret). */
export interface PeerTlsIdentity {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

export function secureContextOptions(identity: PeerTlsIdentity): SecureContextOptions {
  return {
    ca: identity.caPem,
    cert: identity.certificatePem,
    key: identity.keyPem,
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    // No session resumption. Every connection shows its certificate again, so a changed member list
    // or authority applies to the next connection.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

/** HTTP/2 is the only protocol that is spoken. */
export const ALPN_PROTOCOLS = ['h2'];
