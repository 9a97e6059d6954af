/**
 * The port that nodes dial. It accepts sockets, secures them, and checks who connects. It hands the
 * admitted ones to gRPC.
 *
 * gRPC does not open these sockets itself, for the same reasons as between cosigners. This way
 * there is only TLS 1.3, refusals have a reason in words, certificates can be replaced under live
 * connections, and there are limits.
 *
 * In mode `mutual` OpenSSL verifies a node's certificate, and `checkNodeCertificate` adds the
 * allow-list. The handshake finishes even if OpenSSL refuses, so that the log can say what is wrong.
 */

import { constants } from 'node:crypto';
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type TLSSocket,
  type Server as TlsServer,
} from 'node:tls';
import { type HostPort, isProblem } from '@quorumsign/base';
import { listen } from '@quorumsign/net/http';
import { checkNodeCertificate, STRONG_CIPHERS, trustedForNodes, verdictOfSocket } from '@quorumsign/net/pki';
import { ConnectionPlaces, peerKey } from '@quorumsign/net/port-guard';
import { formatGrpcListen } from '../channel/node-address.js';
import { Refusals, tlsFailureReason } from './refusals.js';
import type { LoadedTls, NodeServerDeps, NodeServerTls } from './tls-files.js';

/**
 * Largest number of open sockets, including those in a handshake. If one more arrives, a stranger's
 * socket is closed.
 */
export const SOCKETS_MAX = 128;
/** With TLS, the time limit for the handshake. Without TLS, the time limit for the first byte. */
export const HANDSHAKE_TIMEOUT_MS = 5000;
/**
 * gRPC pings each connection every `keepaliveMs`, and waits as long for the reply. So a live
 * connection sends something within three times `keepaliveMs`.
 */
const SILENCE_KEEPALIVES = 3;
/** A node that was sent away dials again at its next vote, at the latest. */
const TURN_AWAY_MS = 10_000;
const HTTP2_PREFACE = Buffer.from('PRI * HTTP/2.0');
/** TLS tells the node which CAs we trust. Go shows no certificate if its own is from another CA. */
const NO_CERTIFICATE =
  "no client certificate; tls.mode is mutual. The node has none, or keeps it back because it does not lead to tls.clientCa. Run quorumsign certs check with the node's client-certificate-file";

export interface NodeListenerDeps extends NodeServerDeps {
  /** Takes an admitted connection. From then on it must be pinged every `keepaliveMs`. */
  readonly admit: (socket: Socket) => void;
  readonly keepaliveMs: number;
}

export class NodeListener {
  readonly refusals: Refusals;
  readonly #listen: HostPort;
  readonly #tls: NodeServerTls;
  readonly #deps: NodeListenerDeps;
  readonly #server: Server | TlsServer;
  readonly #places: ConnectionPlaces;
  readonly #admitted = new Set<Socket>();
  #turnAway = { left: 0, untilMs: 0 };

  /** @param loaded - undefined for mode `none`, and only then */
  constructor(listen: HostPort, tls: NodeServerTls, loaded: LoadedTls | undefined, deps: NodeListenerDeps) {
    this.#listen = listen;
    this.#tls = tls;
    this.#deps = deps;
    this.refusals = new Refusals(deps);
    this.#server = loaded === undefined ? this.#plainServer() : this.#tlsServer(loaded);
    this.#places = new ConnectionPlaces(SOCKETS_MAX, (from) =>
      this.refusals.refuse(from, `over ${SOCKETS_MAX} connections`),
    );
    this.#server.on('connection', (socket: Socket) => this.#places.take(socket));
  }

  get connections(): number {
    return this.#admitted.size;
  }

  /** @throws Problem `LISTEN_FAILED` */
  async start(): Promise<void> {
    await listen(this.#server, this.#listen, formatGrpcListen(this.#listen));
    this.#server.on('error', (error) => this.#deps.logger.error({ reason: error.message }, 'server for nodes failed'));
  }

  /** The actual address. While the server does not listen, the configured one. */
  address(): string {
    const bound: AddressInfo | string | null = this.#server.address();
    if (bound === null || typeof bound === 'string') return formatGrpcListen(this.#listen);
    return formatGrpcListen({ host: bound.address, port: bound.port });
  }

  /** New connections use these files. Live connections keep the old ones. */
  reload(loaded: LoadedTls): void {
    if ('setSecureContext' in this.#server) this.#server.setSecureContext(contextOf(loaded));
  }

  /** Accepts no more connections. Open ones stay until {@link close}. */
  stopListening(): void {
    this.#server.close();
  }

  /**
   * A node tries its addresses in order, and would come straight back. So each connected one is refused
   * once. One that has no other address gets in at its second try.
   */
  turnAwayOnce(): void {
    this.#turnAway = { left: this.#admitted.size, untilMs: this.#deps.clock.nowMs() + TURN_AWAY_MS };
  }

  /** Resolves when the admitted connections have closed, or after `timeoutMs`. */
  async drained(timeoutMs: number): Promise<void> {
    const closed = [...this.#admitted].map((socket) => new Promise((resolve) => socket.once('close', resolve)));
    let cancel = (): void => {};
    const late = new Promise<void>((resolve) => {
      cancel = this.#deps.clock.setTimer(timeoutMs, resolve);
    });
    await Promise.race([Promise.all(closed), late]);
    cancel();
  }

  /** Ends every connection. */
  close(): void {
    this.#places.clear();
    for (const socket of [...this.#admitted]) socket.destroy();
  }

  /**
   * A node has made a call on this connection. If nodes are not asked for a certificate, only a
   * call tells a node from a silent connection.
   *
   * @param peer - `address:port`
   */
  called(peer: string): void {
    this.#places.prove(peer);
  }

  #plainServer(): Server {
    return createTcpServer({ noDelay: true }, (socket) => {
      const from = socket.remoteAddress ?? '';
      this.#guard(socket, from);
      const cancel = this.#deps.clock.setTimer(HANDSHAKE_TIMEOUT_MS, () => socket.destroy());
      socket.once('close', cancel);
      socket.once('data', (first: Buffer) => {
        cancel();
        socket.pause();
        const length = Math.min(first.length, HTTP2_PREFACE.length);
        if (!first.subarray(0, length).equals(HTTP2_PREFACE.subarray(0, length))) {
          const tls = first[0] === 0x16;
          this.refusals.refuse(from, tls ? 'TLS to a server without TLS (tls.mode none)' : 'no HTTP/2 (gRPC) client');
          socket.destroy();
          return;
        }
        socket.unshift(first);
        this.#admit(socket);
      });
    });
  }

  #tlsServer(loaded: LoadedTls): TlsServer {
    const mutual = this.#tls.mode === 'mutual';
    const server = createTlsServer({
      ...contextOf(loaded),
      requestCert: mutual,
      // `#whyNot` reads OpenSSL's verdict.
      rejectUnauthorized: false,
      ALPNProtocols: ['h2'],
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
      noDelay: true,
    });
    server.on('tlsClientError', (error, socket) => {
      const reason = tlsFailureReason(error);
      if (reason !== undefined) this.refusals.refuse(socket.remoteAddress ?? '', reason);
      // Node.js only reports this, and leaves the socket open.
      if ('code' in error && error.code === 'ERR_TLS_HANDSHAKE_TIMEOUT') socket.destroy();
    });
    server.on('secureConnection', (socket) => {
      const from = socket.remoteAddress ?? '';
      this.#guard(socket, from);
      const reason = this.#whyNot(socket);
      if (reason === undefined) {
        this.#admit(socket);
        return;
      }
      this.refusals.refuse(from, reason);
      socket.destroy();
    });
    return server;
  }

  #whyNot(socket: TLSSocket): string | undefined {
    if (this.#tls.mode === 'mutual') {
      const verdict = verdictOfSocket(socket);
      if (verdict.chain.length === 0) return NO_CERTIFICATE;
      const { allowed, clientCaFile } = this.#tls;
      try {
        checkNodeCertificate(verdict, allowed, {
          what: 'node certificate',
          caWhat: clientCaFile,
          now: this.#deps.date(),
        });
      } catch (error) {
        if (isProblem(error, 'certificate')) return error.message;
        throw error;
      }
    }
    return socket.alpnProtocol === 'h2' ? undefined : 'TLS without HTTP/2: no gRPC client';
  }

  #admit(socket: Socket): void {
    if (this.#turnAway.left > 0 && this.#deps.clock.nowMs() < this.#turnAway.untilMs) {
      this.#turnAway.left--;
      socket.destroy();
      return;
    }
    if (this.#tls.mode === 'mutual') this.#places.prove(peerKey(socket));
    this.#admitted.add(socket);
    socket.once('close', () => this.#admitted.delete(socket));
    this.#endWhenSilent(socket);
    this.#deps.admit(socket);
  }

  /**
   * Closes a socket that has been silent for too long.
   *
   * gRPC destroys sessions that do not answer its ping. But Node.js was seen to keep the socket of
   * a destroyed session, after a client over TLS had left many calls behind. It kept the socket for
   * good: a socket that is not read does not show that the other end has gone.
   */
  #endWhenSilent(socket: Socket): void {
    const { clock, keepaliveMs } = this.#deps;
    let cancel = () => {};
    const watch = (): void => {
      const { bytesRead } = socket;
      cancel = clock.setTimer(SILENCE_KEEPALIVES * keepaliveMs, () => {
        if (socket.bytesRead === bytesRead) socket.destroy();
        else watch();
      });
    };
    watch();
    socket.once('close', () => cancel());
  }

  #guard(socket: Socket, from: string): void {
    socket.on('error', (error) =>
      this.refusals.failed('info', { from, reason: error.message }, 'connection of a node failed'),
    );
  }
}

function contextOf({ certificatePem, keyPem, clientCaPem }: LoadedTls): SecureContextOptions {
  return {
    // Without `allowPartialTrustChain`: a chain must end at a root.
    ...(clientCaPem === undefined ? {} : { ca: trustedForNodes('tls.clientCa', clientCaPem) }),
    cert: certificatePem,
    key: keyPem,
    ciphers: STRONG_CIPHERS,
    minVersion: 'TLSv1.3',
    maxVersion: 'TLSv1.3',
    // TLS sessions are not resumed. Every connection must show its certificate, so a changed
    // allow-list or CA applies to the next one.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}
