/**
 * The TLS settings of both ends. Only TLS 1.3 is allowed. Both ends must show a certificate, and
 * only the cluster's authority is accepted.
 *
 * We set this on our own sockets and then give the sockets to gRPC, because gRPC's own options
 * still accept TLS 1.2. So nothing depends on the process-wide minimum.
 */

import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';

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
