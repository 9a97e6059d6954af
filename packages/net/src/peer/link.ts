/**
 * One peer, as this cosigner sees it. A link holds the open connection, if there is one. While there
 * is none, it dials the peer and accepts the peer's dials, until `stop`. The transport has one link
 * for each other cosigner.
 *
 * `admission.ts` judges the peer's dials. A clone can dial from anywhere, and may come first. So if
 * two processes dial under one name and with equal claims, the link dials the configured address
 * although it is connected, and keeps the process that answers there. At no other time does it dial
 * beside a connection.
 */

import { Problem } from '@quorumsign/base';
import { Admission, CROSSED, displaced } from './admission.js';
import { Backoff } from './backoff.js';
import { Connection, type ConnectionEvents } from './connection.js';
import type { LocalIdentity } from './hello.js';
import type { Goodbye } from './packet.js';
import { outranked, type Standing, SUPERSEDED, superseded } from './seats.js';
import { hasName, type ProbeTcp } from './tcp-probe.js';
import type {
  PacketStream,
  PacketStreamEvents,
  PeerAddress,
  PeerConnection,
  PeerDependencies,
  PeerEvents,
  PeerStatus,
} from './transport.js';

/** While DNS is slow, a few reasons take turns. The log remembers this many. */
const REASONS_LOGGED_MAX = 4;
/**
 * The name that sorts second waits this long before its first dial. That only saves a handshake:
 * a peer that was refused dials again within `REFUSED_MS`.
 */
export const HEAD_START_MS = 200;
/** The caller may learn only later that a connected process is superseded. So it is asked again. */
export const REVIEW_MS = 1000;

export type OpenStream = (events: PacketStreamEvents) => PacketStream;

export interface LinkOptions {
  readonly peer: PeerAddress;
  readonly local: LocalIdentity;
  readonly silenceMs: number;
  readonly dial: (peer: PeerAddress, events: PacketStreamEvents) => PacketStream;
  /**
   * Finds the address to dial, if the peer has a name or the last dial failed. Undefined where a
   * dial costs nothing.
   */
  readonly probe: ProbeTcp | undefined;
}

export class Link {
  readonly #options: LinkOptions;
  readonly #deps: PeerDependencies;
  readonly #events: PeerEvents;
  /** Whether this end's name sorts first. Its dial is kept if both ends dial at once. */
  readonly #isFirst: boolean;
  readonly #admission = new Admission({
    peer: () => this.#peer.name,
    standing: (connection) => this.#standing(connection),
    current: () => this.#current,
    awaitsOwnDial: () => this.#isFirst && this.#dialled !== undefined,
    refusedDuplicate: () => {
      if (this.#current?.isInitiator === false && !this.#isDialling) this.#dial(true);
    },
  });
  /**
   * All connections that still have a stream, including those in the handshake and those that say
   * goodbye.
   */
  readonly #connections = new Set<Connection>();
  #peer: PeerAddress;
  #backoff: Backoff;
  /** The connection that this end has dialled, until it opens or fails. */
  #dialled: Connection | undefined;
  #current: Connection | undefined;
  #openedMs = 0;
  #lastError: string | undefined;
  /** The latest failures that are in the log since the last connection. */
  #logged: readonly string[] = [];
  /** The address of the last dial, until it opens a connection. */
  #failedAt: string | undefined;
  #certificateNotAfter: Date | undefined;
  /** Set while the next dial waits for its time or for its probe. */
  #cancelPlan: (() => void) | undefined;
  #cancelReview: (() => void) | undefined;
  #stopped = false;
  #drained: () => void = () => {};

  constructor(options: LinkOptions, deps: PeerDependencies, events: PeerEvents) {
    this.#options = options;
    this.#deps = deps;
    this.#events = events;
    this.#peer = options.peer;
    this.#isFirst = options.local.name < options.peer.name;
    this.#backoff = new Backoff(deps.random);
  }

  /** Begins to dial. */
  start(): void {
    this.#dialAfter(this.#headStartMs + this.#backoff.next(undefined), false);
  }

  /**
   * The peer has this address from now on. An open connection stays. If there is none, the new
   * address is dialled at once.
   */
  setAddress(address: string): void {
    if (address === this.#peer.address) return;
    this.#peer = { name: this.#peer.name, address };
    // The failures so far were those of the old address.
    this.#backoff = new Backoff(this.#deps.random);
    if (this.#current !== undefined) return;
    this.#cancelDial();
    // The end of a dial begins the next one.
    if (this.#dialled !== undefined) this.#dialled.end('closed', `the address is now ${address}`);
    else if (this.#needsDial) this.#dialAfter(this.#backoff.next(undefined), true);
  }

  send(frame: Uint8Array): boolean {
    return this.#current?.send(frame) ?? false;
  }

  /** See `PeerTransport.ask`. */
  ask(question: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const fail = (reason: string) =>
        reject(new Problem('UNANSWERED', `${this.#peer.name} gave no answer: ${reason}`));
      if (this.#current === undefined) return fail('it is not connected');
      const giveUp = this.#current.ask(question, (answer) => {
        cancel();
        if (answer === undefined) fail('the connection was lost');
        else resolve(answer);
      });
      const cancel = this.#deps.clock.setTimer(timeoutMs, () => {
        giveUp();
        fail(`none came within ${timeoutMs} ms`);
      });
    });
  }

  /** Adopts a stream that the peer opened. */
  accept(open: OpenStream): void {
    if (!this.#stopped) this.#connect(false, open);
  }

  /** A certificate of this peer was seen. */
  sawCertificate(notAfter: Date): void {
    this.#certificateNotAfter = notAfter;
  }

  /** Ends every connection, tells the peer why, and resolves when no stream is left. */
  async stop({ reason, message }: Goodbye): Promise<void> {
    this.#stopped = true;
    this.#cancelDial();
    for (const connection of [...this.#connections]) connection.end(reason, message);
    if (this.#connections.size === 0) return;
    await new Promise<void>((resolve) => {
      this.#drained = resolve;
    });
  }

  /**
   * Simulates a killed process, for the in-memory network. From now on there is no event, no dial
   * and no goodbye.
   */
  abandon(): void {
    this.#stopped = true;
    this.#cancelDial();
    this.#cancelReview?.();
    this.#current = undefined;
    for (const connection of this.#connections) connection.abandon();
    this.#connections.clear();
  }

  status(): PeerStatus {
    return {
      name: this.#peer.name,
      connected: this.#current !== undefined,
      rttMs: this.#current?.rttMs,
      lastError: this.#lastError,
      certificateNotAfter: this.#certificateNotAfter,
    };
  }

  get #headStartMs(): number {
    return this.#isFirst ? 0 : HEAD_START_MS;
  }

  /** Whether there is no connection, and none on its way. */
  get #needsDial(): boolean {
    if (this.#stopped || this.#current !== undefined || this.#admission.isDeciding) return false;
    return !this.#isDialling;
  }

  get #isDialling(): boolean {
    return this.#dialled !== undefined || this.#cancelPlan !== undefined;
  }

  #cancelDial(): void {
    this.#cancelPlan?.();
    this.#cancelPlan = undefined;
  }

  #dialAfter(waitMs: number, probeFirst: boolean): void {
    if (waitMs > 0) this.#cancelPlan = this.#deps.clock.setTimer(waitMs, () => this.#dial(probeFirst));
    else this.#dial(probeFirst);
  }

  #dial(probeFirst: boolean): void {
    const { dial, probe } = this.#options;
    if (this.#stopped) return;
    const dialAt = (address: string): void => {
      this.#cancelPlan = undefined;
      this.#failedAt = address;
      this.#dialled = this.#connect(true, (events) => dial({ name: this.#peer.name, address }, events));
    };
    const { address } = this.#peer;
    if (probe === undefined || !(probeFirst || hasName(address))) {
      dialAt(address);
      return;
    }
    this.#cancelPlan = probe({ address, failedAt: this.#failedAt }, (result) => {
      if ('accepts' in result) return dialAt(result.accepts);
      this.#cancelPlan = undefined;
      if (this.#current !== undefined) return;
      this.#failed(`reset: ${result.reason}`);
      this.#dialAfter(result.refused ? this.#backoff.afterRefusal() : this.#backoff.next(undefined), true);
    });
  }

  #connect(initiator: boolean, open: OpenStream): Connection {
    const { local, silenceMs } = this.#options;
    const peer = this.#peer.name;
    const events: ConnectionEvents = {
      admit: (connection, decide) => this.#admission.admit(connection, decide),
      connected: (connection, info) => this.#opened(connection, info),
      frame: (connection, frame) => {
        if (connection.info !== undefined) this.#events.frame(connection.info, frame);
      },
      question: (connection, question, answer) => {
        if (connection.info === undefined || this.#events.question === undefined) answer(undefined);
        else this.#events.question(connection.info, question, answer);
      },
      left: (reason) => {
        if (reason === SUPERSEDED && !this.#stopped) this.#events.seats?.refused(peer);
      },
      closed: (connection, reason) => this.#closed(connection, reason),
      gone: (connection) => this.#gone(connection),
    };
    const claim = this.#events.seats?.claim();
    const connection = new Connection({ local, peer, initiator, silenceMs, claim }, this.#deps, events, open);
    this.#connections.add(connection);
    return connection;
  }

  #standing({ claim }: Connection): Standing {
    return (claim && this.#events.seats?.judge(this.#peer.name, claim)) ?? 'unknown';
  }

  /** @returns whether the process at the other end is superseded. Its connection is ended then */
  #endIfSuperseded(connection: Connection): boolean {
    if (this.#standing(connection) !== SUPERSEDED) return false;
    const { reason, message } = superseded(this.#peer.name);
    connection.end(reason, message);
    return true;
  }

  #review(connection: Connection): void {
    if (connection.claim === undefined || this.#standing(connection) === 'rightful') return;
    this.#cancelReview = this.#deps.clock.setTimer(REVIEW_MS, () => {
      if (!this.#endIfSuperseded(connection)) this.#review(connection);
    });
  }

  #opened(connection: Connection, info: PeerConnection): void {
    const old = this.#current;
    // A dial shows the claim of its other end only now.
    if (this.#endIfSuperseded(connection)) return;
    if (old !== undefined && this.#admission.outranks(old, connection)) {
      const { reason, message } = outranked(this.#peer.name);
      connection.end(reason, message);
      return;
    }
    if (old !== undefined) this.#admission.makeRoom(old, displaced(old, connection, this.#peer.address));
    // The handler of that event may have stopped the transport.
    if (!connection.isOpen) return;
    this.#current = connection;
    this.#cancelDial();
    if (this.#dialled === connection) this.#dialled = undefined;
    else this.#dialled?.end(CROSSED.reason, CROSSED.message);
    this.#openedMs = this.#deps.clock.nowMs();
    this.#logged = [];
    this.#failedAt = undefined;
    this.#review(connection);
    this.#deps.logger.info({ ...info }, 'peer connected');
    this.#events.connected(info);
    if (!this.#stopped) this.#admission.changed(connection);
  }

  #closed(connection: Connection, reason: string): void {
    const info = this.#current === connection ? connection.info : undefined;
    if (this.#current === connection) {
      this.#current = undefined;
      this.#cancelReview?.();
    }
    if (this.#dialled === connection) this.#dialled = undefined;
    const heldMs = info === undefined ? undefined : this.#deps.clock.nowMs() - this.#openedMs;
    const isCrossed = connection.goodbye === CROSSED.reason && (this.#current ?? this.#dialled) !== undefined;
    const isSpare = isCrossed || (connection.isInitiator && this.#current !== undefined);
    if (isSpare) this.#deps.logger.debug({ peer: this.#peer.name, reason }, 'second connection closed');
    else this.#failed(reason);
    if (info !== undefined) this.#events.disconnected(info, reason);
    // The handler of this event may have stopped the transport.
    if (!this.#stopped) this.#admission.changed(connection);
    if (!this.#needsDial) return;
    this.#dialAfter((info === undefined ? 0 : this.#headStartMs) + this.#backoff.next(heldMs), info === undefined);
  }

  #failed(reason: string): void {
    const fields = { peer: this.#peer.name, reason };
    const again = this.#logged.includes(reason);
    this.#lastError = reason;
    if (!again) this.#logged = [...this.#logged, reason].slice(-REASONS_LOGGED_MAX);
    // While there is no connection, the same failure may come every second. The log needs it once.
    if (again || this.#stopped) this.#deps.logger.debug(fields, 'peer not connected');
    else this.#deps.logger.warn(fields, 'peer not connected');
  }

  #gone(connection: Connection): void {
    this.#connections.delete(connection);
    if (this.#connections.size === 0) this.#drained();
  }
}
