/**
 * The listening end. Our own TLS server accepts the sockets and checks their certificates. Then it
 * gives the sockets to a gRPC server.
 *
 * TLS itself refuses strangers, which have no certificate of the cluster's authority. A peer that
 * has one may still be refused, and is then probably configured wrongly. So its socket still goes
 * to gRPC, which answers the call with the reason in words. Then the socket is closed.
 */

import type { X509Certificate } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import { createServer, type TLSSocket, type Server as TlsServer } from 'node:tls';
import { Server, type ServerDuplexStream, status } from '@grpc/grpc-js';
import { type Clock, type Logger, messageOf, Throttle, ThrottledLog } from '@quorumsign/base';
import { formatAddress } from '../dial/dial-failure.js';
import { guardStreams } from '../grpc-guard/guarded-streams.js';
import { createSocketInjector } from '../grpc-guard/socket-injector.js';
import { listen } from '../http/listen.js';
import { ConnectionPlaces, peerKey } from '../port-guard/connection-places.js';
import { HANDSHAKE_TIMEOUT_MS, LINGER_MS } from './connection.js';
import {
  ALPN_PROTOCOLS,
  PEER_SERVICE,
  type PeerTlsIdentity,
  SERVER_OPTIONS,
  secureContextOptions,
  UNSENT_BYTES_MAX,
  widenWindow,
} from './grpc-service.js';
import type { PacketStream, PacketStreamEvents } from './transport.js';

/**
 * Sockets open at once, including those in the TLS handshake. Each peer needs one, and a second one
 * while it is replaced. Above this limit, each new socket closes one that has not proved its
 * identity.
 */
export const SOCKETS_MAX = 256;
/** Addresses of strangers that the log counts separately. */
const STRANGERS_MAX = 8;

export interface ListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly identity: PeerTlsIdentity;
  /** Returns the peer's name. Throws if the certificate is not acceptable. */
  checkPeer(certificate: X509Certificate): string;
  /** A peer has opened a stream. `open` adopts it. */
  accepted(peer: string, certificate: X509Certificate, open: (events: PacketStreamEvents) => PacketStream): void;
}

interface Guest {
  readonly socket: TLSSocket;
  readonly certificate: X509Certificate;
  /** The peer's name, or the reason why it is refused. */
  readonly peer: { readonly name: string } | { readonly refusal: string };
  busy: boolean;
}

type Call = ServerDuplexStream<Buffer, Buffer>;

export class PeerListener {
  readonly #options: ListenerOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #tls: TlsServer;
  readonly #grpc = new Server(SERVER_OPTIONS);
  /** The key is `address:port` of the far end. A gRPC call names its socket in the same way. */
  readonly #guests = new Map<string, Guest>();
  readonly #places: ConnectionPlaces;
  /** For events that anybody who reaches the port can cause, as often as they like. */
  readonly #strangers: ThrottledLog;

  constructor(options: ListenerOptions, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#options = options;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#strangers = new ThrottledLog(
      deps.logger,
      new Throttle(() => deps.clock.nowMs(), { sourcesMax: STRANGERS_MAX }),
    );
    this.#places = new ConnectionPlaces(SOCKETS_MAX, (from) =>
      this.#strangers.say(
        'warn',
        from,
        { from, reason: `over ${SOCKETS_MAX} connections` },
        'connection ended for another',
      ),
    );
    guardStreams(this.#grpc, ({ session }) => {
      widenWindow(session);
      return true;
    });
    this.#grpc.addService(PEER_SERVICE, { Exchange: (call: Call) => this.#exchange(call) });
    const injector = createSocketInjector(this.#grpc);
    this.#tls = createServer({
      ...secureContextOptions(options.identity),
      requestCert: true,
      rejectUnauthorized: true,
      ALPNProtocols: ALPN_PROTOCOLS,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      noDelay: true,
    });
    this.#tls.on('connection', (socket) => this.#places.take(socket));
    this.#tls.on('tlsClientError', (error, socket) => {
      // Set if the certificate was the reason. Then the error itself only says that this end closed
      // the socket.
      const { authorizationError } = socket;
      const reason = authorizationError ? String(authorizationError) : error.message;
      // A client that only connects and closes is a port check. Anything else tried to get in.
      const level = !authorizationError && 'code' in error && error.code === 'ECONNRESET' ? 'debug' : 'warn';
      const from = socket.remoteAddress ?? '';
      this.#strangers.say(level, from, { from, reason }, 'TLS handshake refused');
      // Node.js only reports this, and leaves the socket open.
      if ('code' in error && error.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') socket.destroy();
    });
    this.#tls.on('secureConnection', (socket) => {
      if (this.#welcome(socket)) injector.inject(socket, UNSENT_BYTES_MAX);
    });
  }

  /** @throws Problem `LISTEN` */
  async start(): Promise<void> {
    const { host, port } = this.#options;
    // Without a host it takes `::`, or 0.0.0.0 on a system without IPv6.
    await listen(this.#tls, { host: host === '::' ? undefined : host, port }, formatAddress(host, port), 'LISTEN');
    this.#tls.on('error', (error) => this.#logger.error({ reason: error.message }, 'peer listener failed'));
  }

  /** The `host:port` that is really bound; undefined while not listening. */
  address(): string | undefined {
    const bound: AddressInfo | string | null = this.#tls.address();
    if (bound === null || typeof bound === 'string') return undefined;
    return formatAddress(bound.address, bound.port);
  }

  /** Sets the certificates for new connections. Open connections keep theirs. */
  reload(identity: PeerTlsIdentity): void {
    this.#tls.setSecureContext(secureContextOptions(identity));
  }

  /** Closes the port and every socket. */
  async stop(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#tls.close(() => resolve()));
    this.#places.clear();
    this.#grpc.forceShutdown();
    await closed;
  }

  /** Checks the certificate and remembers which peer has this socket. */
  #welcome(socket: TLSSocket): boolean {
    const certificate = socket.getPeerX509Certificate();
    const key = peerKey(socket);
    socket.on('error', (error) => this.#logger.debug({ from: key, reason: error.message }, 'peer socket failed'));
    if (!socket.authorized || certificate === undefined || socket.alpnProtocol !== 'h2') {
      socket.destroy();
      return false;
    }
    this.#guests.set(key, { socket, certificate, peer: this.#identify(certificate, socket), busy: false });
    socket.once('close', () => this.#guests.delete(key));
    const cancel = this.#clock.setTimer(HANDSHAKE_TIMEOUT_MS, () => {
      if (this.#guests.get(key)?.busy === false) socket.destroy();
    });
    socket.once('close', cancel);
    return true;
  }

  #identify(certificate: X509Certificate, socket: TLSSocket): Guest['peer'] {
    try {
      const name = this.#options.checkPeer(certificate);
      this.#places.prove(peerKey(socket));
      return { name };
    } catch (error) {
      const refusal = messageOf(error);
      const from = socket.remoteAddress ?? '';
      this.#strangers.say('warn', from, { from, reason: refusal }, 'peer refused');
      return { refusal };
    }
  }

  #exchange(call: Call): void {
    const guest = this.#guests.get(call.getPeer());
    if (guest === undefined) {
      refuse(call, status.UNAVAILABLE, 'the connection is closing');
      return;
    }
    if (guest.busy) {
      refuse(call, status.RESOURCE_EXHAUSTED, 'one stream for each connection');
      return;
    }
    guest.busy = true;
    // The peer may have been removed after its TLS handshake.
    const peer = 'name' in guest.peer ? this.#identify(guest.certificate, guest.socket) : guest.peer;
    if ('refusal' in peer) {
      refuse(call, status.PERMISSION_DENIED, peer.refusal);
      const cancel = this.#clock.setTimer(LINGER_MS, () => guest.socket.destroy());
      guest.socket.once('close', cancel);
      return;
    }
    this.#options.accepted(peer.name, guest.certificate, (events) => new AcceptedStream(call, guest.socket, events));
  }
}

class AcceptedStream implements PacketStream {
  readonly wantsBundles: boolean = true;
  readonly #call: Call;
  readonly #socket: TLSSocket;
  readonly #events: PacketStreamEvents;
  #closed = false;

  constructor(call: Call, socket: TLSSocket, events: PacketStreamEvents) {
    this.#call = call;
    this.#socket = socket;
    this.#events = events;
    call.on('data', (packet: Buffer) => this.#events.packet(packet));
    call.on('error', (error) => this.#close(`reset: ${error.message}`));
    call.on('cancelled', () =>
      this.#close('reset: the stream was dropped, by the peer or for a message above the limit'),
    );
    call.on('end', () => this.#close('closed: the peer ended the stream'));
    // Not at the error itself: what came before it is still being read, and may end with a goodbye.
    socket.once('close', () => this.#close(`reset: ${socket.errored?.message ?? 'the connection was lost'}`));
  }

  bytesRead(): number {
    return this.#socket.bytesRead;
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

  #close(reason: string): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#socket.destroy();
    this.#events.closed(reason);
  }
}

/** Answers a call with an error. gRPC expects it as an event. */
function refuse(call: Call, code: status, details: string): void {
  call.emit('error', { code, details });
}
