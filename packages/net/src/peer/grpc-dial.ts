/**
 * The dialling end of a stream: one dial, one channel, one call. gRPC connects the socket, and
 * {@link PinnedCredentials} secure it.
 *
 * The socket, the call or the channel may end first. The first of them ends the stream, once, with
 * the most helpful reason that is known.
 */

import type { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { CallCredentials, ChannelCredentials, Client, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { messageOf } from '@quorumsign/base';
import { bufferedSocket } from '../grpc-guard/buffered-socket.js';
import { passThrough } from '../grpc-guard/bytes-method.js';
import {
  ALPN_PROTOCOLS,
  CHANNEL_OPTIONS,
  EXCHANGE_PATH,
  type PeerTlsIdentity,
  secureContextOptions,
  UNSENT_BYTES_MAX,
} from './grpc-service.js';
import type { PacketStream, PacketStreamEvents } from './transport.js';

export interface DialOptions {
  /** `ip:port`; an IPv6 address in brackets. Never a name, see `tcp-probe.ts`. */
  readonly address: string;
  readonly identity: PeerTlsIdentity;
  /** Throws if the certificate is not the dialled peer's. */
  checkPeer(certificate: X509Certificate): void;
}

const LOST = 'the connection was lost';
/**
 * In TLS 1.3 our end finishes the handshake before the listening end checks our certificate. If the
 * listening end refuses it, this end may only see a write fail.
 */
const UNANSWERED =
  "closed before the first answer: the peer may refuse this cosigner's certificate (CA, validity), or is starting or stopping; its log says";

/** Follows the words of a peer that refuses this cosigner's name. */
const NOT_KNOWN_THERE =
  'This cosigner is no member there. For a newcomer that is normal until quorumsign members apply';

/** Dials the peer. Never throws for network problems: they end the stream instead. */
export function dialPeer(options: DialOptions, events: PacketStreamEvents): PacketStream {
  return new DialledStream(options, events);
}

class DialledStream implements PacketStream {
  readonly wantsBundles: boolean = true;
  readonly #events: PacketStreamEvents;
  readonly #client: Client;
  readonly #call: ClientDuplexStream<Buffer, Buffer>;
  #socket: TLSSocket | undefined;
  #failure: string | undefined;
  #answered = false;
  #closed = false;

  constructor({ address, identity, checkPeer }: DialOptions, events: PacketStreamEvents) {
    this.#events = events;
    const credentials = new PinnedCredentials({
      identity,
      checkPeer,
      opened: (socket) => this.#adopt(socket),
      failed: (error) => {
        this.#failure ??= messageOf(error);
      },
    });
    this.#client = new Client(`dns:${address}`, credentials, CHANNEL_OPTIONS);
    this.#call = this.#client.makeBidiStreamRequest(EXCHANGE_PATH, passThrough, passThrough);
    this.#call.on('data', (packet: Buffer) => {
      this.#answered = true;
      this.#events.packet(packet);
    });
    this.#call.on('error', ({ details }: ServiceError) => this.#close(`reset: ${this.#failure ?? causeIn(details)}`));
    this.#call.on('end', () => this.#close('closed: the peer ended the stream'));
  }

  bytesRead(): number {
    return this.#socket?.bytesRead ?? 0;
  }

  write(packet: Buffer, written: () => void): void {
    if (!this.#closed) this.#call.write(packet, written);
  }

  end(): void {
    if (!this.#closed) this.#call.end();
  }

  destroy(): void {
    this.#close('closed: by this end');
  }

  #adopt(socket: TLSSocket): void {
    this.#socket = socket;
    if (this.#closed) {
      // This dial was abandoned while gRPC was still connecting the socket.
      socket.destroy();
      return;
    }
    // This event reports a killed peer some milliseconds before gRPC reports it to the call.
    socket.once('close', () => {
      const loss = this.#answered ? (socket.errored?.message ?? LOST) : UNANSWERED;
      this.#close(`reset: ${this.#failure ?? loss}`);
    });
  }

  #close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#call.cancel();
    this.#client.close();
    this.#socket?.destroy();
    this.#events.closed(reason);
  }
}

/** The library wraps the reason why it has not connected into words of its own. */
function causeIn(details: string): string {
  if (details.startsWith('NAME_UNKNOWN:')) return `${details}. ${NOT_KNOWN_THERE}`;
  return /^No connection established\. Last error: (?:Error: )?(.*?)\. Resolution note:/s.exec(details)?.[1] ?? details;
}

// The channel credentials of the dialling end. gRPC asks them to secure a connected socket. They
// use our TLS settings and our check of the peer's certificate.
//
// We do not use gRPC's own credentials, for three reasons. This code allows only TLS 1.3. It
// reports the real reason of a refusal instead of "connection dropped". And it has the socket, so
// it can close it at once.

interface PinnedCredentialsOptions {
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

class PinnedCredentials extends ChannelCredentials {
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
