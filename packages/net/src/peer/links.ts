/**
 * The links to all other cosigners. Their list may change at any time. Both transports use this
 * class.
 */

import { Problem } from '@quorumsign/base';
import { PROTOCOL_VERSION, PROTOCOL_VERSION_MIN } from './hello.js';
import { Link, type LinkOptions } from './link.js';
import { SILENCE_MS_DEFAULT } from './liveness.js';
import type { MemberOptions } from './options.js';
import type { PeerAddress, PeerDependencies, PeerEvents, PeerStatus } from './transport.js';

/** How a transport reaches its peers, see {@link LinkOptions}. */
export interface Wire {
  readonly dial: LinkOptions['dial'];
  readonly probe: LinkOptions['probe'];
}

export class Links {
  readonly #options: MemberOptions;
  readonly #deps: PeerDependencies;
  readonly #wire: Wire;
  readonly #links = new Map<string, Link>();
  /** One for each removed link that still says goodbye. */
  readonly #goodbyes = new Set<Promise<unknown>>();
  #peers: readonly PeerAddress[];
  #events: PeerEvents | undefined;
  #stopped = false;

  constructor(options: MemberOptions, deps: PeerDependencies, wire: Wire) {
    this.#options = options;
    this.#deps = deps;
    this.#wire = wire;
    this.#peers = options.peers;
  }

  /** Begins to dial. */
  start(events: PeerEvents): void {
    this.#events = events;
    this.setPeers(this.#peers);
  }

  /** See `PeerTransport.setPeers`. The caller must have checked the list. */
  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#stopped) return;
    this.#peers = peers;
    if (this.#events === undefined) return;
    const removed = [...this.#links].filter(([name]) => !peers.some((peer) => peer.name === name));
    for (const [name] of removed) this.#links.delete(name);
    for (const peer of peers) {
      const link = this.#links.get(peer.name);
      if (link === undefined) this.#add(peer, this.#events);
      else link.setAddress(peer.address);
    }
    // This comes last, because the handler of `disconnected` may call this method again.
    for (const [name, link] of removed) this.#remove(name, link);
  }

  get(name: string): Link | undefined {
    return this.#links.get(name);
  }

  /** See `PeerTransport.ask`. */
  async ask(peer: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const link = this.#links.get(peer);
    if (link === undefined) throw new Problem('UNANSWERED', `${peer} gave no answer: it is no peer`);
    return await link.ask(question, timeoutMs);
  }

  /** The names of all peers. Each of them may dial this cosigner. */
  names(): string[] {
    return this.#peers.map(({ name }) => name);
  }

  status(): readonly PeerStatus[] {
    return this.#peers.flatMap(({ name }) => this.#links.get(name)?.status() ?? []);
  }

  /** Ends every connection, and resolves when no stream is left, not even of a removed peer. */
  async stop(): Promise<void> {
    this.#stopped = true;
    const goodbye = { reason: 'closed', message: 'shutting down' };
    await Promise.all([...this.#links.values()].map((link) => link.stop(goodbye)));
    await Promise.all(this.#goodbyes);
  }

  /** See {@link Link.abandon}. */
  abandon(): void {
    this.#stopped = true;
    for (const link of this.#links.values()) link.abandon();
  }

  #add(peer: PeerAddress, events: PeerEvents): void {
    const { cluster, name, bootId, versions, silenceMs = SILENCE_MS_DEFAULT } = this.#options;
    const local = { cluster, name, bootId, versions: versions ?? { min: PROTOCOL_VERSION_MIN, max: PROTOCOL_VERSION } };
    const link = new Link({ peer, local, silenceMs, ...this.#wire }, this.#deps, events);
    this.#links.set(peer.name, link);
    link.start();
  }

  #remove(name: string, link: Link): void {
    const stopped = link.stop({ reason: 'removed', message: `${name} is no longer a member of the cluster` });
    const goodbye: Promise<unknown> = stopped.then(() => this.#goodbyes.delete(goodbye));
    this.#goodbyes.add(goodbye);
  }
}
