/**
 * OpenSSL's verdict on a node's certificate. A node is served only if OpenSSL accepts it and
 * `checkNodeCertificate` does too. So a mistake in our own check can refuse a node, but cannot let
 * one in.
 *
 * Node.js runs OpenSSL's verifier only in a TLS handshake. A server reads the verdict from its
 * socket. A command that checks in advance makes a handshake in memory.
 */

import type { KeyObject, X509Certificate } from 'node:crypto';
import { Duplex } from 'node:stream';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { PkiError } from './errors.js';
import { readNodeCertificates } from './node-pem.js';

/**
 * The `ca` option of a server that asks nodes for certificates: exactly the certificates that our
 * own check reads from the file. It is never empty, because Node.js would then trust public CAs.
 *
 * @throws PkiError `NODE_CERTIFICATE_MALFORMED`
 */
export function trustedForNodes(what: string, clientCaPem: string): string[] {
  return readNodeCertificates(what, clientCaPem).map((each) => each.toString());
}

/**
 * @param socket - the server's end, after a handshake in which the node showed a certificate
 * @throws PkiError `NODE_OPENSSL`
 */
export function checkOpenSslVerdict(what: string, socket: TLSSocket): void {
  if (!socket.authorized)
    throw new PkiError({ code: 'NODE_OPENSSL', what, openSslCode: String(socket.authorizationError) });
}

export interface NodeHandshake {
  /** The node's own certificate first. */
  readonly chain: readonly X509Certificate[];
  /** The private key of the node's certificate. */
  readonly key: KeyObject;
  /** From {@link trustedForNodes}. */
  readonly trusted: readonly string[];
}

/**
 * Asks OpenSSL in advance what it will say when this node connects. OpenSSL reads the system's
 * clock.
 *
 * @throws PkiError `NODE_OPENSSL`
 */
export async function checkNodeHandshake(what: string, { chain, key, trusted }: NodeHandshake): Promise<void> {
  // Only the server judges. So it can show the node's certificate as its own.
  const both = {
    cert: chain.map((each) => each.toString()).join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }),
    minVersion: 'TLSv1.3',
    rejectUnauthorized: false,
  } as const;
  const near: Duplex = pipeEnd(() => far);
  const far: Duplex = pipeEnd(() => near);
  try {
    const socket = await new Promise<TLSSocket>((resolve, reject) => {
      const server = createServer({ ...both, ca: [...trusted], requestCert: true });
      // OpenSSL 3.6 reports a wrong signature in the chain once more, as an error after the handshake.
      server.on('secureConnection', (accepted) => resolve(accepted.on('error', reject)));
      server.on('tlsClientError', reject).emit('connection', far);
      connect({ ...both, socket: near }).on('error', reject);
    }).catch((cause: NodeJS.ErrnoException) => {
      throw new PkiError({ code: 'NODE_OPENSSL', what, openSslCode: cause.code ?? cause.message }, { cause });
    });
    checkOpenSslVerdict(what, socket);
  } finally {
    near.destroy();
    far.destroy();
  }
}

function pipeEnd(other: () => Duplex): Duplex {
  return new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) =>
      setImmediate(() => {
        other().push(chunk);
        done();
      }),
  });
}
