/**
 * The channel credentials of the dialling end. gRPC asks them to secure a connected socket. They
 * use our TLS settings and our check of the peer's certificate.
 *
 * We do not use gRPC's own credentials, for three reasons. This code allows only TLS 1.3. It
 * reports the real reason of a refusal instead of "connection dropped". And it has the socket, so
 * it can close it at once.
 */

import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials } from '@grpc/grpc-js';
import { bufferedSocket } from '../grpc-guard/buffered-socket.js';
import { UNSENT_BYTES_MAX } from './grpc-service.js';
import { ALPN_PROTOCOLS, type PeerTlsIdentity, secureContextOptions } from './tls-settings.js';

export interface PinnedCredentialsOptions {
  readonly identity: PeerTlsIdentity;
  /** Throws if the certificate is not the expected one. */
  checkPeer(certificate: X509Certificate): void;
  /** A socket exists. From now on the caller must close it. */
  opened(socket: TLSSocket): void;
  /** The socket could not be secured. gRPC also reports this failure, in other words. */
  failed(error: unknown): void;
}

type Connector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type Connected = Awaited<ReturnType<Connector['connect']>>;

export class PinnedCredentials extends ChannelCredentials {
  readonly #options: PinnedCredentialsOptions;

  constructor(options: PinnedCredentialsOptions) {
    super();
    this.#options = options;
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  override _createSecureConnector(_target: unknown, _options: unknown, callCredentials?: CallCredentials): Connector {
    return {
      connect: (socket) => this.#secure(socket),
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials ?? CallCredentials.createEmpty(),
      destroy: () => {},
    };
  }

  #secure(socket: Socket): Promise<Connected> {
    const { identity, checkPeer, opened, failed } = this.#options;
    return new Promise((resolve, reject) => {
      const tls = connect({
        ...secureContextOptions(identity),
        socket,
        ALPNProtocols: ALPN_PROTOCOLS,
        // Host names mean nothing here. `checkPeer` below checks the cosigner's name.
        checkServerIdentity: () => undefined,
      });
      let isSecured = false;
      const fail = (error: unknown): void => {
        if (!isSecured) failed(error);
        reject(error);
        tls.destroy();
      };
      opened(tls);
      tls.on('error', fail);
      tls.once('close', () => fail(new Error('the peer closed the connection')));
      tls.once('secureConnect', () => {
        try {
          const certificate = tls.getPeerX509Certificate();
          if (!tls.authorized || certificate === undefined) throw new Error('the peer showed no certificate');
          if (tls.alpnProtocol !== 'h2') throw new Error('the peer does not speak HTTP/2');
          checkPeer(certificate);
          isSecured = true;
          // gRPC only passes it on to HTTP/2, which takes any stream.
          resolve({ socket: bufferedSocket(tls, UNSENT_BYTES_MAX) as Socket, secure: true });
        } catch (error) {
          fail(error);
        }
      });
    });
  }
}
