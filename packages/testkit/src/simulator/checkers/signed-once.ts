/**
 * Rule 1 across recoveries: no two messages of one height, round and step get a signature. A
 * signature exists as soon as all shares of its session have left, whoever has them.
 */

import { hrsLabel, readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class SignedOnce implements Checker {
  /** By nonce pair: the shares of its session that have left, and how many it needs. */
  readonly #sessionOf = new Map<string, { readonly left: Set<string>; readonly threshold: number }>();
  readonly #sessions = new Map<string, { readonly left: Set<string>; readonly threshold: number }>();
  readonly #signed = new Map<string, Uint8Array>();

  /** The messages that have a signature, in the order in which they got it. */
  get signed(): Uint8Array[] {
    return [...this.#signed.values()];
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'share-made') {
      const session = this.#sessions.get(event.session) ?? { left: new Set<string>(), threshold: event.threshold ?? 1 };
      this.#sessions.set(event.session, session);
      this.#sessionOf.set(event.nonce, session);
    }
    if (event.kind !== 'share-left') return;
    const [session, read] = [this.#sessionOf.get(event.nonce), readSignBytes(event.message)];
    if (read === undefined) throw new Violation('nothing but votes is signed', hex(event.message));
    if (session === undefined || read.isExtension || session.left.add(event.nonce).size < session.threshold) return;
    const hrs = hrsLabel(read);
    if (hex(this.#signed.get(hrs) ?? event.message) !== hex(event.message))
      throw new Violation('no double sign', `two messages have a signature at ${hrs}`);
    this.#signed.set(hrs, event.message);
  }
}
