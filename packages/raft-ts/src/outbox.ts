/**
 * Messages that wait for the next Ready, and the rule that says when each may leave.
 *
 * - `at-once`: pre-votes and granted pre-vote replies. They name a term that nobody has entered
 *   yet, and promise nothing. A grant waits only while the sender's own term is not on disk.
 * - `term-durable`: a leader's appends and heartbeats, refusals, heartbeat replies, and others. The
 *   sender's term must be on disk. Otherwise the sender could restart in an older term and send
 *   something different in the same term. If the term is on disk, these messages leave at once, in
 *   parallel with the sender's own writes.
 * - `after-persist`: vote requests, granted votes, and acknowledgements of appends that are not on
 *   disk yet. They are promises about this member's disk.
 */
import { RaftError } from './errors.js';
import type { Message } from './message.js';

/** Maximum number of messages that wait for one Ready. */
const MESSAGES_WAITING_MAX = 65_536;

/** When a message may leave. */
export type Departure = 'at-once' | 'term-durable' | 'after-persist';

/** The messages of a Ready, by when they may leave. */
export interface Departures {
  readonly messages: readonly Message[];
  readonly messagesAfterPersist: readonly Message[];
}

const NOTHING: readonly Message[] = [];

/** The messages for the next Ready, in order. */
export class Outbox {
  #waiting: { readonly message: Message; readonly departure: Departure }[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** @throws RaftError `READY_BACKLOG` if the caller takes no Ready and too many messages wait */
  send(message: Message, departure: Departure): void {
    if (this.#waiting.length >= MESSAGES_WAITING_MAX) {
      throw new RaftError({ code: 'READY_BACKLOG', what: 'messages', limit: MESSAGES_WAITING_MAX });
    }
    this.#waiting.push({ message, departure });
  }

  /**
   * Drops the waiting acknowledgements of entries from `index` on, because these entries are being
   * overwritten.
   */
  dropAcknowledgements(index: bigint): void {
    this.#waiting = this.#waiting.filter(
      ({ message }) => !(message.type === 'append-reply' && message.accepted && message.index >= index),
    );
  }

  /** Takes all messages. `durableTerm` decides which of them may leave at once. */
  take(durableTerm: bigint): Departures {
    if (this.#waiting.length === 0) return { messages: NOTHING, messagesAfterPersist: NOTHING };
    const messages: Message[] = [];
    const messagesAfterPersist: Message[] = [];
    for (const { message, departure } of this.#waiting) {
      const now = departure === 'at-once' || (departure === 'term-durable' && message.term <= durableTerm);
      (now ? messages : messagesAfterPersist).push(message);
    }
    this.#waiting = [];
    return { messages, messagesAfterPersist };
  }
}
