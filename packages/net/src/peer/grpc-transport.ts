/**
 * The transport between real cosigners. It dials its peers and listens for them. The handshake
 * leaves one connection for each pair.
 *
 * This file alone decides who a peer is. `checkPeerCertificate` checks the peer's certificate. If
 * this end dialled, the certificate must have the dialled name. If the peer dialled, it must have
 * the name of any peer.
 */

import { X509Certificate } from 'node:crypto';
import { Problem, splitAddress } from '@quorumsign/base';
import { type AddressBook, createAddressBook } from '../dial/address-book.js';
import { checkPeerCertificate } from '../pki/peer-certificate.js';
import { HANDSHAKE_TIMEOUT_MS } from './connection.js';
import { dialPeer } from './grpc-dial.js';
import { PeerListener } from './grpc-listen.js';
import type { PeerTlsIdentity } from './grpc-service.js';
import { Links } from './links.js';
import { checkAddress, checkPeers, type MemberOptions } from './options.js';
import { tcpProbe } from './tcp-probe.js';
import type {
  PacketStream,
  PacketStreamEvents,
  PeerAddress,
  PeerDependencies,
  PeerEvents,
  PeerStatus,
  PeerTransport,
} from './transport.js';

export interface GrpcTransportOptions extends MemberOptions {
  /** `host:port` to listen on. Port 0 means any free port. */
  readonly listen: string;
  readonly tls: PeerTlsIdentity;
}

export interface GrpcPeerDependencies extends PeerDependencies {
  /** The current date, to check certificates. The timers' clock does not need to know the date. */
  readonly date: () => Date;
  /** Finds the addresses of names. Default: the transport's own, which looks up in this process. */
  readonly addressBook?: AddressBook | undefined;
}

export interface GrpcPeerTransport extends PeerTransport {
  /** The `host:port` that is really bound; undefined while not listening. */
  address(): string | undefined;
  /**
   * Sets the certificates for new connections, in both directions. Open connections stay. The
   * caller must have checked the certificates.
   */
  reload(identity: PeerTlsIdentity): void;
}

/**
 * Makes a transport. Nothing happens before `start`.
 *
 * @throws Problem `OPTIONS`
 */
export function createGrpcTransport(options: GrpcTransportOptions, deps: GrpcPeerDependencies): GrpcPeerTransport {
  checkPeers(options.name, options.peers);
  checkAddress('listen', options.listen, 0);
  return new GrpcTransport(options, deps);
}

class GrpcTransport implements GrpcPeerTransport {
  readonly #options: GrpcTransportOptions;
  readonly #deps: GrpcPeerDependencies;
  readonly #links: Links;
  #listener: PeerListener | undefined;
  #identity: PeerTlsIdentity;
  #state: 'new' | 'running' | 'stopped' = 'new';

  constructor(options: GrpcTransportOptions, deps: GrpcPeerDependencies) {
    this.#options = options;
    this.#deps = deps;
    this.#identity = options.tls;
    const { clock, logger, addressBook = createAddressBook({ clock, logger }) } = deps;
    this.#links = new Links(options, deps, {
      dial: (peer, stream) => this.#dial(peer, stream),
      probe: tcpProbe(HANDSHAKE_TIMEOUT_MS, { clock, addressBook }),
    });
  }

  async start(events: PeerEvents): Promise<void> {
    if (this.#state !== 'new') throw new Problem('LIFECYCLE', 'start: a transport is started once');
    this.#state = 'running';
    this.#listener = this.#makeListener();
    await this.#listener.start();
    this.#links.start(events);
  }

  send(peer: string, frame: Uint8Array): boolean {
    return this.#links.get(peer)?.send(frame) ?? false;
  }

  ask(peer: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return this.#links.ask(peer, question, timeoutMs);
  }

  setPeers(peers: readonly PeerAddress[]): void {
    checkPeers(this.#options.name, peers);
    this.#links.setPeers(peers);
  }

  async stop(): Promise<void> {
    if (this.#state !== 'running') return;
    this.#state = 'stopped';
    await this.#links.stop();
    await this.#listener?.stop();
  }

  status(): readonly PeerStatus[] {
    return this.#links.status();
  }

  address(): string | undefined {
    return this.#listener?.address();
  }

  reload(identity: PeerTlsIdentity): void {
    this.#listener?.reload(identity);
    this.#identity = identity;
  }

  #dial({ name, address }: PeerAddress, events: PacketStreamEvents): PacketStream {
    const checkPeer = (certificate: X509Certificate): void => {
      this.#checkPeer(certificate, [name]);
      this.#links.get(name)?.sawCertificate(new Date(certificate.validTo));
    };
    return dialPeer({ address, identity: this.#identity, checkPeer }, events);
  }

  #makeListener(): PeerListener {
    const { host, port } = splitAddress(this.#options.listen);
    return new PeerListener(
      {
        host,
        port,
        identity: this.#identity,
        checkPeer: (certificate) => this.#checkPeer(certificate, this.#links.names()),
        accepted: (peer, certificate, open) => {
          const link = this.#links.get(peer);
          link?.sawCertificate(new Date(certificate.validTo));
          link?.accept(open);
        },
      },
      this.#deps,
    );
  }

  #checkPeer(certificate: X509Certificate, allowedNames: readonly string[]): string {
    const { cluster, name } = this.#options;
    // Parses the certificate again from its bytes. This check is strict, and drops everything that
    // the TLS library has attached.
    const parsed = new X509Certificate(certificate.raw);
    const policy = { caPem: this.#identity.caPem, cluster, allowedNames, now: this.#deps.date() };
    return checkPeerCertificate(parsed, { ...policy, what: `certificate shown to ${name}` });
  }
}
