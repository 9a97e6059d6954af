/**
 * The trace of what a member does: one event, as plain data, for every change of its state.
 * `@quorumsign/testkit/trace-check` can check the events of all members without trusting this core. The events
 * must be in an order in which causes come before effects.
 *
 * Entries are traced without their data, which may be secret or large. A digest shows whether two
 * entries are the same.
 */
import type { Entry } from './log.js';
import type { Message } from './message.js';
import type { Ready, Role } from './types.js';

/** An entry without its data. */
export interface TraceEntry {
  readonly index: bigint;
  readonly term: bigint;
  /** FNV-1a of the data, 32 bits. It finds mistakes, not forgeries. */
  readonly digest: number;
}

/** A message without the data of its entries or its snapshot. */
export type TraceMessage = WithoutData<Message>;

type WithoutData<M> = M extends { readonly entries: readonly Entry[] }
  ? Omit<M, 'entries'> & { readonly entries: readonly TraceEntry[] }
  : M extends { readonly snapshot: unknown }
    ? Omit<M, 'snapshot'> & { readonly snapshot: { readonly index: bigint; readonly term: bigint } }
    : M;

/** An event. {@link TraceEvent} adds the member. */
export type TraceEventBody =
  /** The member starts with the state on its disk. */
  | {
      readonly type: 'restart';
      readonly term: bigint;
      readonly vote: string | undefined;
      readonly commit: bigint;
      readonly snapshotIndex: bigint;
      readonly snapshotTerm: bigint;
      readonly entries: readonly TraceEntry[];
      readonly members: readonly string[];
    }
  /** Role, term or leader have changed. A candidate has voted for itself. */
  | { readonly type: 'become'; readonly role: Role; readonly term: bigint; readonly leader: string | undefined }
  /** The member voted for `candidate`, whose log ends at `lastIndex` and `lastTerm`. */
  | {
      readonly type: 'vote';
      readonly term: bigint;
      readonly candidate: string;
      readonly lastIndex: bigint;
      readonly lastTerm: bigint;
    }
  | { readonly type: 'append'; readonly entries: readonly TraceEntry[] }
  /** The log was cut from this index on. */
  | { readonly type: 'truncate'; readonly from: bigint }
  /** A leader's snapshot replaced the whole log. */
  | { readonly type: 'restore'; readonly index: bigint; readonly term: bigint }
  /** The member's own snapshot replaced the log up to `index`. */
  | { readonly type: 'compact'; readonly index: bigint; readonly term: bigint }
  /** Now on disk: the term, the vote, and the log up to `index` as it is in memory. */
  | { readonly type: 'persisted'; readonly term: bigint; readonly vote: string | undefined; readonly index: bigint }
  | { readonly type: 'commit'; readonly index: bigint; readonly term: bigint }
  /** The message may leave now. */
  | { readonly type: 'send'; readonly message: TraceMessage }
  | { readonly type: 'receive'; readonly message: TraceMessage };

/** One line of a trace. */
export type TraceEvent = { readonly member: string } & TraceEventBody;

/** One line of NDJSON, without the line break; bigints as decimal strings. */
export function formatTraceEvent(event: TraceEvent): string {
  return JSON.stringify(event, (_, value: unknown) => (typeof value === 'bigint' ? value.toString() : value));
}

/** Converts entries to their form in a trace. */
export function traceEntries(entries: readonly Entry[]): readonly TraceEntry[] {
  return entries.map(({ index, term, data }) => ({ index, term, digest: digestOf(data) }));
}

/** Converts a message to its form in a trace. */
export function traceMessage(message: Message): TraceMessage {
  switch (message.type) {
    case 'append':
      return { ...message, entries: traceEntries(message.entries) };
    case 'snapshot': {
      const { index, term } = message.snapshot;
      return { ...message, snapshot: { index, term } };
    }
    default:
      return message;
  }
}

/**
 * Traces every message when it may leave: with its Ready, or with the `persisted` that it waits
 * for.
 */
export class SendTracer {
  readonly #trace: (event: TraceEventBody) => void;
  #waiting: { readonly ticket: bigint; readonly messages: readonly Message[] }[] = [];

  constructor(trace: (event: TraceEventBody) => void) {
    this.#trace = trace;
  }

  taken({ ticket, messages, messagesAfterPersist }: Ready): void {
    this.#tell(messages);
    if (messagesAfterPersist.length > 0) this.#waiting.push({ ticket, messages: messagesAfterPersist });
  }

  persisted(ticket: bigint): void {
    const free = this.#waiting.filter((each) => each.ticket <= ticket);
    this.#waiting = this.#waiting.filter((each) => each.ticket > ticket);
    for (const { messages } of free) this.#tell(messages);
  }

  #tell(messages: readonly Message[]): void {
    for (const message of messages) this.#trace({ type: 'send', message: traceMessage(message) });
  }
}

function digestOf(data: Uint8Array): number {
  let digest = 0x811c9dc5;
  for (let at = 0; at < data.length; at++) digest = Math.imul(digest ^ (data[at] ?? 0), 0x01000193) >>> 0;
  return digest;
}
