/**
 * One connection with one peer, from the opened stream to its end. Both sides send a hello. Then
 * they exchange frames, pings and pongs, until one side says goodbye or the connection is lost.
 *
 * Both ends run this code. The listening end asks `admit` before it answers the hello. So its hello
 * *is* the acceptance, and the dialling end never reports a connection that is then refused.
 *
 * Guarantees:
 * - `connected` comes before any frame.
 * - `closed` comes once, after the last frame.
 * - No frame is accepted before both hellos.
 * - Nothing is delivered after this side has ended the connection.
 */

import { type Clock, isProblem } from '@quorumsign/base';
import { Bundler } from './bundler.js';
import { type AgreedHello, checkHello, connectionIdOf, ID_BYTES, type LocalIdentity, makeHello } from './hello.js';
import { Liveness } from './liveness.js';
import {
  decodePacket,
  encodeFrame,
  encodeGoodbye,
  encodeHello,
  encodePing,
  encodePong,
  type Goodbye,
  type Packet,
} from './packet.js';
import { Questions } from './questions.js';
import {
  type PacketStream,
  type PacketStreamEvents,
  type PeerConnection,
  type PeerDependencies,
  SEND_QUEUE_BYTES_MAX,
} from './transport.js';

/** Time limit for both hellos, counted from the opened stream (or the dial). */
export const HANDSHAKE_TIMEOUT_MS = 3000;
/** How long a goodbye may take to reach the peer. Then the socket is closed. */
export const LINGER_MS = 250;
const GOODBYE_MESSAGE_MAX = 500;

export interface ConnectionOptions {
  readonly local: LocalIdentity;
  /** The name in the peer's certificate. */
  readonly peer: string;
  /** Whether this end dialled. */
  readonly initiator: boolean;
  readonly silenceMs: number;
  /** For this end's hello, see `seats.ts`. */
  readonly claim?: Uint8Array | undefined;
}

export interface ConnectionEvents {
  /**
   * Asks whether this peer may connect. Called at the listening end only. Call `decide` once, at
   * once or later: with undefined to accept, or with the goodbye that refuses.
   */
  admit(connection: Connection, decide: (refusal: Goodbye | undefined) => void): void;
  connected(connection: Connection, info: PeerConnection): void;
  frame(connection: Connection, frame: Uint8Array): void;
  question(connection: Connection, question: Uint8Array, answer: (answer: Uint8Array | undefined) => void): void;
  /**
   * The connection is over, or it never opened. If it never opened, there was no `connected`
   * before.
   */
  closed(connection: Connection, reason: string): void;
  /** The peer has ended the connection with this reason word. It comes before `closed`. */
  left?(reason: string): void;
  /** The stream is gone as well. Nothing is left of the connection. */
  gone(connection: Connection): void;
}

export class Connection implements PacketStreamEvents {
  readonly #options: ConnectionOptions;
  readonly #clock: Clock;
  readonly #events: ConnectionEvents;
  readonly #random: Uint8Array;
  readonly #stream: PacketStream;
  readonly #questions: Questions;
  #state: 'greeting' | 'admitting' | 'open' | 'over' = 'greeting';
  #agreed: AgreedHello | undefined;
  #info: PeerConnection | undefined;
  #liveness: Liveness | undefined;
  #bundler: Bundler | undefined;
  #goodbye: string | undefined;
  #queueBytes = 0;
  #cancelTimer: () => void;

  /** @param open - opens or adopts the stream, and delivers its events to the connection */
  constructor(
    options: ConnectionOptions,
    { clock, random }: Pick<PeerDependencies, 'clock' | 'random'>,
    events: ConnectionEvents,
    open: (events: PacketStreamEvents) => PacketStream,
  ) {
    this.#options = options;
    this.#clock = clock;
    this.#events = events;
    this.#random = random(ID_BYTES);
    this.#questions = new Questions({
      nowMs: () => clock.nowMs(),
      write: (packet) => {
        if (this.#state === 'open') this.#write(packet);
      },
      asked: (question, answer) => events.question(this, question, answer),
    });
    this.#cancelTimer = clock.setTimer(HANDSHAKE_TIMEOUT_MS, () => {
      this.end('silent', `no hello within ${HANDSHAKE_TIMEOUT_MS} ms`);
    });
    this.#stream = open(this);
    if (options.initiator) this.#write(encodeHello(makeHello(options.local, this.#random, options.claim)));
  }

  /** What both sides agreed on; undefined before both hellos. */
  get info(): PeerConnection | undefined {
    return this.#info;
  }

  /** The boot id from the peer's hello; undefined before the hello. */
  get bootId(): string | undefined {
    return this.#agreed?.bootId;
  }

  /** The claim from the peer's hello; undefined before the hello, or if it has none. */
  get claim(): Uint8Array | undefined {
    return this.#agreed?.claim;
  }

  /** The reason word of the goodbye that either end has said; undefined without one. */
  get goodbye(): string | undefined {
    return this.#goodbye;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Whether this end dialled. */
  get isInitiator(): boolean {
    return this.#options.initiator;
  }

  get rttMs(): number | undefined {
    return this.#liveness?.rttMs;
  }

  /**
   * Queues a frame.
   *
   * @returns false if the connection is not open or its queue has no room; then nothing is sent
   * @throws Problem `FRAME_TOO_LARGE`
   */
  send(frame: Uint8Array): boolean {
    const packet = encodeFrame(frame);
    const queueBytes = this.#queueBytes + (this.#bundler?.bytes ?? 0);
    if (this.#state !== 'open' || queueBytes + packet.length > SEND_QUEUE_BYTES_MAX) return false;
    if (this.#bundler === undefined) this.#write(packet);
    else this.#bundler.add(packet);
    this.#flushIfIdle();
    return true;
  }

  /** See {@link Questions.ask}. */
  ask(question: Uint8Array, answered: (answer: Uint8Array | undefined) => void): () => void {
    return this.#questions.ask(question, answered);
  }

  /** Asks the peer of an open connection for a sign of life, see {@link Liveness.probe}. */
  probe(timeoutMs: number, answer: (alive: boolean) => void): void {
    if (this.#liveness === undefined) answer(false);
    else this.#liveness.probe(timeoutMs, answer);
  }

  /**
   * Ends the connection: tells the peer why, and closes the socket soon after. Does nothing if the
   * connection is already over.
   */
  end(reason: string, message: string): void {
    if (this.#state === 'over') return;
    this.#goodbye = reason;
    this.#write(encodeGoodbye({ reason, message: message.slice(0, GOODBYE_MESSAGE_MAX) }));
    this.#finish(`${reason}: ${message}`);
    this.#stream.end();
    this.#cancelTimer = this.#clock.setTimer(LINGER_MS, () => this.#stream.destroy());
  }

  /** Stops at once, without telling the peer or the caller. */
  abandon(): void {
    this.#state = 'over';
    this.#cancelTimers();
  }

  packet(bytes: Uint8Array): void {
    if (this.#state === 'over') return;
    this.#liveness?.heard();
    let packet: Packet;
    try {
      packet = decodePacket(bytes);
    } catch (error) {
      if (!isProblem(error, 'link')) throw error;
      this.end('protocol', error.message);
      return;
    }
    if (packet.kind === 'goodbye') {
      this.#leave(packet.goodbye);
      return;
    }
    if (this.#state === 'open') {
      this.#receive(packet);
      return;
    }
    if (packet.kind === 'hello' && this.#state === 'greeting') {
      this.#greet(packet.hello);
      return;
    }
    this.end('protocol', `expected a hello, found a ${packet.kind}`);
  }

  closed(reason: string): void {
    this.#finish(reason);
    this.#cancelTimer();
    this.#events.gone(this);
  }

  #receive(packet: Packet): void {
    switch (packet.kind) {
      case 'frame':
        if (this.#info !== undefined) this.#events.frame(this, packet.frame);
        return;
      case 'bundle':
        for (const frame of packet.frames) if (this.#state === 'open') this.#events.frame(this, frame);
        return;
      case 'ping':
        // A peer may send pings and never read the answers. It must not fill this process's memory.
        if (this.#queueBytes <= SEND_QUEUE_BYTES_MAX) this.#write(encodePong(packet.sequence));
        return;
      case 'pong':
        this.#liveness?.pong(packet.sequence);
        return;
      case 'question':
        this.#questions.take(packet.question);
        return;
      case 'answer':
        this.#questions.takeAnswer(packet.answer);
        return;
      default:
        this.end('protocol', `expected a frame, found a second ${packet.kind}`);
    }
  }

  #greet(hello: Parameters<typeof checkHello>[2]): void {
    const verdict = checkHello(this.#options.local, this.#options.peer, hello);
    if ('reason' in verdict) {
      this.end(verdict.reason, verdict.message);
      return;
    }
    this.#agreed = verdict;
    if (this.#options.initiator) {
      this.#open(verdict);
      return;
    }
    this.#state = 'admitting';
    this.#events.admit(this, (refusal) => {
      if (this.#state !== 'admitting') return;
      if (refusal !== undefined) return this.end(refusal.reason, refusal.message);
      this.#write(encodeHello(makeHello(this.#options.local, this.#random, this.#options.claim)));
      this.#open(verdict);
    });
  }

  #open(agreed: AgreedHello): void {
    const { local, peer, initiator, silenceMs } = this.#options;
    const [own, other] = [
      { name: local.name, random: this.#random },
      { name: peer, random: agreed.random },
    ];
    const connectionId = initiator ? connectionIdOf(own, other) : connectionIdOf(other, own);
    const { bootId, protocolVersion } = agreed;
    this.#cancelTimer();
    this.#state = 'open';
    this.#info = { peer, connectionId, bootId, protocolVersion };
    if (this.#stream.wantsBundles) {
      this.#bundler = new Bundler((packet) => {
        if (this.#state === 'open') this.#write(packet);
      });
    }
    this.#liveness = new Liveness(this.#clock, silenceMs, {
      sendPing: (sequence) => this.#write(encodePing(sequence)),
      bytesRead: () => this.#stream.bytesRead(),
      silent: (quietMs) => this.end('silent', `nothing heard for ${Math.round(quietMs)} ms`),
    });
    this.#events.connected(this, this.#info);
  }

  #leave({ reason, message }: Goodbye): void {
    this.#goodbye = reason;
    // The peer's message goes to a log. So it must be one line, without control characters, and of
    // limited length.
    const words = `${reason.slice(0, 20)}: ${this.#options.peer} says: ${message.slice(0, GOODBYE_MESSAGE_MAX)}`;
    this.#events.left?.(reason);
    this.#finish(words.replace(/\p{C}/gu, '?'));
    this.#stream.destroy();
  }

  #finish(reason: string): void {
    if (this.#state === 'over') return;
    this.#state = 'over';
    this.#cancelTimers();
    this.#questions.end();
    this.#events.closed(this, reason);
  }

  #cancelTimers(): void {
    this.#cancelTimer();
    this.#liveness?.stop();
  }

  #write(packet: Buffer): void {
    this.#bundler?.flush();
    this.#queueBytes += packet.length;
    this.#stream.write(packet, () => {
      this.#queueBytes -= packet.length;
      this.#flushIfIdle();
    });
  }

  #flushIfIdle(): void {
    if (this.#queueBytes === 0) this.#bundler?.flush();
  }
}
