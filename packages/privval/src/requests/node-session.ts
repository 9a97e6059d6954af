/**
 * Handles the requests of one connection, one at a time, and answers them in order.
 *
 * A session begins when its channel is secured, and ends with it. While a request is running, a
 * correct node sends nothing. Whatever comes anyway is kept unread, up to one request and 256 KiB.
 * When the session ends, its abort signal withdraws the running request.
 *
 * A request that cannot be read ends the session. The stream may be out of step, and an answer to
 * the wrong question is worse than none.
 */

import { type Clock, isProblem, Problem } from '@quorumsign/base';
import type { NodeChannel } from '../channel/node-channel.js';
import { DelimitedReader, encodeDelimited } from '../messages/framing.js';
import { brokenContract } from '../problems.js';
import type { HandledMessage } from './request-handler.js';

/**
 * Additional room for bytes that come while a request is running: some chunks of a socket (64 KiB).
 */
const UNREAD_BYTES_MARGIN = 256 * 1024;
/** Time for the last answer to reach the node. */
const LEAVE_MS = 100;

/** Answers one encoded message. This is `handleMessage` with its context bound. */
export type MessageHandler = (bytes: Uint8Array, signal: AbortSignal) => Promise<HandledMessage>;

export interface SessionOptions {
  readonly requestBytesMax: number;
  /**
   * Time for the next complete request, after an answer or after a request's first bytes. Then the
   * session ends. Undefined: never.
   */
  readonly silentMs: number | undefined;
}

export interface SessionEvents {
  /** A complete request has come. */
  onRequest(): void;
  /**
   * No answer will be given. The caller ends the connection, and dials again after a pause, so that
   * other signers come first.
   */
  onGaveUp(reason: string): void;
  /** The session cannot go on. The caller ends the connection. */
  onFailed(error: Problem): void;
}

export class NodeSession {
  readonly #channel: NodeChannel;
  readonly #handler: MessageHandler;
  readonly #options: SessionOptions;
  readonly #events: SessionEvents;
  readonly #clock: Clock;
  readonly #reader: DelimitedReader;
  readonly #abort = new AbortController();
  #busy = false;
  #ended = false;
  #cancelSilence: (() => void) | undefined;

  constructor(
    options: SessionOptions,
    deps: { channel: NodeChannel; handler: MessageHandler; clock: Clock; events: SessionEvents },
  ) {
    this.#options = options;
    this.#channel = deps.channel;
    this.#handler = deps.handler;
    this.#clock = deps.clock;
    this.#events = deps.events;
    this.#reader = new DelimitedReader(options.requestBytesMax);
  }

  /** Whether a request is under way. */
  get busy(): boolean {
    return this.#busy;
  }

  /** Takes plain bytes of the channel. */
  receive(bytes: Uint8Array): void {
    if (this.#ended) return;
    this.#reader.push(bytes);
    if (this.#busy) this.#checkUnread();
    else this.#next();
  }

  /** Withdraws the running request. After this call, the session sends and reports nothing. */
  end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#stopWatching();
    this.#abort.abort();
  }

  #next(): void {
    let message: Uint8Array | undefined;
    try {
      message = this.#reader.next();
    } catch (error) {
      this.#fail(error);
      return;
    }
    if (message === undefined) {
      if (this.#reader.bufferedBytes > 0 && this.#cancelSilence === undefined) this.#watchSilence();
      return;
    }
    this.#busy = true;
    this.#stopWatching();
    this.#events.onRequest();
    this.#handler(message, this.#abort.signal).then(
      (handled) => this.#answer(handled),
      (error: unknown) => this.#fail(error),
    );
  }

  #answer(handled: HandledMessage): void {
    this.#busy = false;
    if (this.#ended) return;
    if (handled.kind === 'gave-up') {
      this.end();
      this.#events.onGaveUp(handled.reason);
      return;
    }
    try {
      this.#channel.send(encodeDelimited(handled.bytes));
    } catch (error) {
      this.#fail(error);
      return;
    }
    const { otherChain } = handled;
    if (otherChain === undefined) this.#watchSilence();
    else this.#leaveSoon(otherChain);
    this.#next();
  }

  /** The node has its answer first. Then it needs another signer. */
  #leaveSoon(found: string): void {
    this.#stopWatching();
    this.#cancelSilence = this.#clock.setTimer(LEAVE_MS, () => {
      this.#fail(
        new Problem(
          'OTHER_CHAIN',
          `the node asks for chain ${found}, and quorumsign.yaml has this node under another one`,
        ),
      );
    });
  }

  #checkUnread(): void {
    const limitBytes = this.#options.requestBytesMax + UNREAD_BYTES_MARGIN;
    if (this.#reader.bufferedBytes > limitBytes) {
      this.#fail(new Problem('REQUEST_PIPELINED', `more than ${limitBytes} bytes came before the answer`));
    }
  }

  /**
   * The timer starts when a request was answered or has begun to arrive, and not before. A node may
   * accept a standby and not use it for hours.
   */
  #watchSilence(): void {
    const { silentMs } = this.#options;
    if (silentMs === undefined) return;
    this.#stopWatching();
    this.#cancelSilence = this.#clock.setTimer(silentMs, () => {
      this.#fail(new Problem('NODE_SILENT', `no request or ping for ${silentMs} ms`));
    });
  }

  #stopWatching(): void {
    this.#cancelSilence?.();
    this.#cancelSilence = undefined;
  }

  #fail(error: unknown): void {
    this.#busy = false;
    if (this.#ended) return;
    this.end();
    this.#events.onFailed(asProblem(error));
  }
}

/**
 * An error that is not a `Problem` is a bug. It ends this connection, and its cause is in the
 * log.
 */
function asProblem(error: unknown): Problem {
  return isProblem(error, 'node') ? error : brokenContract('an unexpected error', { cause: error });
}
