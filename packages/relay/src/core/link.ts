/**
 * The connection with one cosigner. The protocol has no request ids, and replies come in the order
 * of the requests. So every reply goes to the function that asked for it, however late it is.
 */

import type { Clock } from '@quorumsign/base';
import { encodeRelayPing, type NodeReply, type RelayNote } from '@quorumsign/privval';

/** A secured connection. Neither method may call back at once. */
export interface Wire {
  send(message: Uint8Array): void;
  close(): void;
}

interface Owed {
  readonly sentMs: number;
  /** Undefined for a ping. */
  readonly take: ((reply: NodeReply) => void) | undefined;
}

export class Link {
  readonly name: string;
  readonly wire: Wire;
  /** The round trip of the last ping that waited behind no request. */
  pingMs: number | undefined;
  /** When it last refused to sign. */
  refusedAtMs = Number.NEGATIVE_INFINITY;
  readonly #clock: Clock;
  readonly #owed: Owed[] = [];
  #repliedAtMs = Number.NEGATIVE_INFINITY;
  #note: RelayNote | undefined;

  constructor(name: string, wire: Wire, clock: Clock) {
    this.name = name;
    this.wire = wire;
    this.#clock = clock;
  }

  /** A ping does not count, because a cosigner answers it at once. */
  get isBusy(): boolean {
    return this.#owed.some(({ take }) => take !== undefined);
  }

  /** For how long it has owed a reply. */
  get owesMs(): number {
    const [oldest] = this.#owed;
    return oldest === undefined ? 0 : this.#clock.nowMs() - oldest.sentMs;
  }

  ask(message: Uint8Array, take: Owed['take']): void {
    this.#owed.push({ sentMs: this.#clock.nowMs(), take });
    this.wire.send(message);
  }

  /** Pings if the note is news to the cosigner, or if `isDue`. */
  tell(note: RelayNote, isDue: boolean): void {
    if (note === this.#note && !isDue) return;
    this.#note = note;
    this.ask(encodeRelayPing(note), undefined);
  }

  /** @returns false if the link is out of step */
  receive(reply: NodeReply): boolean {
    const owed = this.#owed.shift();
    if (owed === undefined || (owed.take === undefined) !== (reply.kind === 'ping')) return false;
    const nowMs = this.#clock.nowMs();
    if (reply.kind === 'ping' && owed.sentMs >= this.#repliedAtMs) this.pingMs = nowMs - owed.sentMs;
    if (reply.kind === 'refused' && reply.request !== 'pub-key') this.refusedAtMs = nowMs;
    this.#repliedAtMs = nowMs;
    owed.take?.(reply);
    return true;
  }
}
