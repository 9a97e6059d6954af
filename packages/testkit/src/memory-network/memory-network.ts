/**
 * The in-memory implementation of the transport. It runs whole clusters in one process, without
 * sockets, certificates or a clock of its own.
 *
 * Only the streams are replaced. Hello, pings, silence, redialling and the rule for two processes
 * with one name are the same code as in the real transport.
 *
 * Everything happens in timers of the given clock, and `stop` resolves only when that clock
 * advances. If a simulated clock runs timers of equal time in the order in which they were set, a
 * run depends only on its seed.
 */

import { Problem } from '@quorumsign/base';
import {
  checkPeers,
  Links,
  type MemberOptions,
  type PacketStream,
  type PacketStreamEvents,
  type PeerAddress,
  type PeerDependencies,
  type PeerEvents,
  type PeerStatus,
  type PeerTransport,
} from '@quorumsign/net/peer';
import { MemoryPair, type MemoryRoute } from './memory-stream.js';

export interface MemoryTransportOptions extends MemberOptions {
  /** Default 1500. */
  readonly silenceMs?: number;
}

/**
 * Decides about each packet. `from` and `to` are names. Sizes are those of encoded packets, pings
 * included.
 */
export interface MemoryConditions {
  /** Default 0. */
  readonly delayMs?: (from: string, to: string, packetBytes: number) => number;
  /**
   * True: the packet is lost for good, which breaks the connection at both ends. Default: never.
   */
  readonly loses?: (from: string, to: string, packetBytes: number) => boolean;
}

export interface MemoryPeerTransport extends PeerTransport {
  /**
   * The process dies. The other cosigners' connections are reset. This transport falls silent, and
   * none of its timers has an effect any more.
   */
  kill(): void;
}

export interface MemoryNetwork {
  /**
   * The transport of one process. Its peers are found by their names. Their addresses lead nowhere,
   * but must look like addresses.
   */
  transport(options: MemoryTransportOptions): MemoryPeerTransport;
  setConditions(conditions: MemoryConditions): void;
  /**
   * Nothing passes between the two members until `heal`. Their connections are not reset, but fall
   * silent.
   */
  partition(a: string, b: string): void;
  /** The packets that waited are delivered in order, on connections that still exist. */
  heal(a: string, b: string): void;
  /** All connections between the two members are lost at once, at both ends. */
  reset(a: string, b: string): void;
}

/** Makes a network without members. */
export function memoryNetwork(deps: PeerDependencies): MemoryNetwork {
  return new Network(deps);
}

interface Stream {
  readonly dialler: MemoryTransport;
  readonly listener: MemoryTransport;
  readonly pair: MemoryPair;
}

class Network implements MemoryNetwork {
  readonly deps: PeerDependencies;
  readonly #listeners: MemoryTransport[] = [];
  readonly #streams = new Set<Stream>();
  readonly #partitions = new Set<string>();
  /**
   * Dials that wait for the end of a partition. The next dial removes those that were abandoned.
   */
  readonly #waiting = new Map<MemoryPair, { readonly key: string; readonly dial: () => void }>();
  #conditions: MemoryConditions = {};

  constructor(deps: PeerDependencies) {
    this.deps = deps;
  }

  transport(options: MemoryTransportOptions): MemoryPeerTransport {
    checkPeers(options.name, options.peers);
    return new MemoryTransport(options, this);
  }

  setConditions(conditions: MemoryConditions): void {
    this.#conditions = conditions;
  }

  partition(a: string, b: string): void {
    this.#partitions.add(pairKey(a, b));
  }

  heal(a: string, b: string): void {
    const key = pairKey(a, b);
    this.#partitions.delete(key);
    for (const { pair } of this.#between(key)) pair.flush();
    for (const [pair, waiting] of [...this.#waiting]) {
      if (waiting.key !== key) continue;
      this.#waiting.delete(pair);
      waiting.dial();
    }
  }

  reset(a: string, b: string): void {
    for (const { pair } of this.#between(pairKey(a, b))) pair.reset();
  }

  listen(transport: MemoryTransport): void {
    this.#listeners.push(transport);
  }

  leave(transport: MemoryTransport): void {
    const index = this.#listeners.indexOf(transport);
    if (index >= 0) this.#listeners.splice(index, 1);
  }

  kill(transport: MemoryTransport): void {
    this.leave(transport);
    for (const { dialler, listener, pair } of [...this.#streams]) {
      if (dialler === transport) pair.dialler.kill();
      if (listener === transport) pair.listener.kill();
    }
  }

  /** Opens a stream. The listening end learns of it when the first packet would arrive. */
  dial(dialler: MemoryTransport, to: string, events: PacketStreamEvents): PacketStream {
    const from = dialler.name;
    const key = pairKey(from, to);
    const pair = new MemoryPair(this.deps.clock, this.#route(from, to), this.#route(to, from));
    const arrive = (): void => {
      if (pair.dialler.over) return;
      if (this.#partitions.has(key)) {
        this.#waiting.set(pair, { key, dial: arrive });
        return;
      }
      // If two processes have the same name, the first one has the address.
      const listener = this.#listeners.find(({ name }) => name === to);
      if (listener === undefined) {
        pair.dialler.lose('reset: connection refused');
        return;
      }
      this.#add({ dialler, listener, pair });
      if (!listener.accept(from, (far) => pair.listener.adopt(far))) {
        pair.dialler.lose(`reset: ${to} does not expect to be dialled by ${from}`);
      }
    };
    for (const old of this.#waiting.keys()) if (old.dialler.over) this.#waiting.delete(old);
    this.deps.clock.setTimer(this.#route(from, to).delayMs(new Uint8Array(0)), arrive);
    return pair.dialler.adopt(events);
  }

  #route(from: string, to: string): MemoryRoute {
    return {
      delayMs: (packet) => this.#conditions.delayMs?.(from, to, packet.length) ?? 0,
      loses: (packet) => this.#conditions.loses?.(from, to, packet.length) ?? false,
      blocked: () => this.#partitions.has(pairKey(from, to)),
    };
  }

  #add(stream: Stream): void {
    for (const old of this.#streams) if (old.pair.over) this.#streams.delete(old);
    this.#streams.add(stream);
  }

  #between(key: string): Stream[] {
    return [...this.#streams].filter(({ dialler, listener }) => pairKey(dialler.name, listener.name) === key);
  }
}

class MemoryTransport implements MemoryPeerTransport {
  readonly #options: MemoryTransportOptions;
  readonly #network: Network;
  readonly #links: Links;
  #state: 'new' | 'running' | 'stopped' = 'new';

  constructor(options: MemoryTransportOptions, network: Network) {
    this.#options = options;
    this.#network = network;
    this.#links = new Links(options, network.deps, {
      dial: (peer, stream) => network.dial(this, peer.name, stream),
      probe: undefined,
    });
  }

  get name(): string {
    return this.#options.name;
  }

  async start(events: PeerEvents): Promise<void> {
    if (this.#state !== 'new') throw new Problem('LIFECYCLE', 'start: a transport is started once');
    this.#state = 'running';
    this.#network.listen(this);
    this.#links.start(events);
  }

  /** A peer has dialled. Returns false if this end does not know it. */
  accept(peer: string, open: (events: PacketStreamEvents) => PacketStream): boolean {
    if (!this.#links.names().includes(peer)) return false;
    this.#links.get(peer)?.accept(open);
    return true;
  }

  send(peer: string, frame: Uint8Array): boolean {
    return this.#links.get(peer)?.send(frame) ?? false;
  }

  ask(peer: string, question: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return this.#links.ask(peer, question, timeoutMs);
  }

  setPeers(peers: readonly PeerAddress[]): void {
    checkPeers(this.name, peers);
    this.#links.setPeers(peers);
  }

  async stop(): Promise<void> {
    if (this.#state !== 'running') return;
    this.#state = 'stopped';
    this.#network.leave(this);
    await this.#links.stop();
  }

  kill(): void {
    this.#state = 'stopped';
    this.#network.kill(this);
    this.#links.abandon();
  }

  status(): readonly PeerStatus[] {
    return this.#links.status();
  }
}

function pairKey(a: string, b: string): string {
  return JSON.stringify([a, b].sort());
}
