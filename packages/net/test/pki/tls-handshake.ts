/**
 * Makes one TLS 1.3 handshake on loopback with the certificates of a test. So tests can compare
 * with what OpenSSL decides.
 */

import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { connect, createServer, type TLSSocket } from 'node:tls';

export interface HandshakeOptions {
  readonly server: { readonly certificatePem: string; readonly keyPem: string };
  readonly client: { readonly certificatePem: string; readonly keyPem: string };
  readonly clientCaPem: string;
}

/** @returns whether a server accepts the client, if it asks for a certificate of `clientCaPem` */
export async function letsClientIn(options: HandshakeOptions): Promise<boolean> {
  const server = createServer({
    cert: options.server.certificatePem,
    key: options.server.keyPem,
    ca: options.clientCaPem,
    requestCert: true,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
  });
  const verdict = new Promise<boolean>((resolve) => {
    server.once('secureConnection', (socket: TLSSocket) => resolve(socket.authorized));
    server.once('tlsClientError', () => resolve(false));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo; // A TCP server has no other kind of address.
  const client = connect({
    port,
    host: '127.0.0.1',
    cert: options.client.certificatePem,
    key: options.client.keyPem,
    rejectUnauthorized: false,
    // The client may show even a weak certificate, because only the server decides.
    ciphers: 'DEFAULT@SECLEVEL=0',
  });
  client.on('error', () => {}); // The alert of a server that refuses. The server's own result is what counts.
  try {
    return await verdict;
  } finally {
    client.destroy();
    server.close();
    await once(server, 'close');
  }
}
