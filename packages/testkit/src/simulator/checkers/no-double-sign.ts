/**
 * Rule 1: two messages of one height, round and step never both reach t shares.
 *
 * All released shares count, no matter who has them. A cosigner that lies, is cloned or came back
 * on an older disk counts as having signed everything. An honest cosigner must never sign two
 * messages.
 *
 * Shares of two epochs cannot be combined into one signature. But one message signed in an epoch
 * and another one signed in the next are a double signature as well.
 */

import type { Plan } from '../plan.js';
import { hrsLabel, readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { EpochsSeen } from './epochs-seen.js';

export class NoDoubleSign implements Checker {
  readonly #plan: Plan;
  readonly #epochs: EpochsSeen;
  /** How often each cosigner was replaced. With a new store it is another signer. */
  readonly #replaced = new Map<string, number>();
  /** By HRS, message and epoch: the honest cosigners that released a share. */
  readonly #released = new Map<string, Map<string, Map<number, Set<string>>>>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#epochs = new EpochsSeen(plan);
  }

  observe(event: WorldEvent): void {
    this.#epochs.observe(event);
    if (event.kind === 'replaced') this.#replaced.set(event.cosigner, (this.#replaced.get(event.cosigner) ?? 0) + 1);
    if (event.kind !== 'share-left') return;
    const { message, epoch } = event;
    const read = readSignBytes(message);
    if (read === undefined) throw new Violation('nothing but votes is signed', hex(message));
    if (read.isExtension || this.#plan.faulty.includes(event.cosigner)) return;
    const cosigner = `${event.cosigner}${"'".repeat(this.#replaced.get(event.cosigner) ?? 0)}`;
    const hrs = hrsLabel(read);
    const messages = this.#released.get(hrs) ?? new Map<string, Map<number, Set<string>>>();
    this.#released.set(hrs, messages);
    const key = hex(message);
    const by = messages.get(key) ?? new Map<number, Set<string>>();
    messages.set(key, by.set(epoch, (by.get(epoch) ?? new Set()).add(cosigner)));
    for (const [other, others] of messages) {
      if (other === key) continue;
      if ([...others.values()].some((each) => each.has(cosigner))) {
        throw new Violation('one cosigner signs one message', `${cosigner} released shares of two at ${hrs}`);
      }
      if (this.#canBeSigned(by) && this.#canBeSigned(others))
        throw new Violation('no double sign', `two messages can reach their threshold of shares at ${hrs}`);
    }
  }

  #canBeSigned(by: ReadonlyMap<number, ReadonlySet<string>>): boolean {
    const { faulty } = this.#plan;
    return this.#epochs.all.some(({ members, threshold }, at) => {
      const liars = members.filter((name) => faulty.includes(name));
      return (by.get(at + 1)?.size ?? 0) + liars.length >= threshold;
    });
  }
}
