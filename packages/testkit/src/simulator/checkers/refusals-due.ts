/**
 * Rule 8: a refusal is final for a node. So a cosigner refuses only if no signature can follow.
 * There are two cases:
 *
 * - Other data was signed at that HRS, or any data above it.
 * - The marks on the disks of n − t + 1 cosigners rule out the message. They also rule out each
 *   variant of it that would answer the node.
 */

import type { Outcome } from '@quorumsign/core';
import { type Plan, struckBy } from '../plan.js';
import { compareHrs, hrsLabel, type ReadSignBytes, readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { AskedFirst } from './asked-first.js';
import type { DurableMark, DurableMarks } from './durable-marks.js';
import { EpochsSeen } from './epochs-seen.js';

export class RefusalsDue implements Checker {
  readonly #marks: DurableMarks;
  readonly #epochs: EpochsSeen;
  readonly #shares = new Map<string, Set<string>>();
  /** By chain: messages with t shares. They may have a signature. */
  readonly #signed = new Map<string, ReadSignBytes[]>();

  readonly #first: AskedFirst;
  readonly #removing: ReadonlySet<string>;
  readonly #wasPaused = new Set<string>();

  constructor(plan: Plan, marks: DurableMarks) {
    this.#first = new AskedFirst(plan);
    this.#epochs = new EpochsSeen(plan);
    this.#marks = marks;
    this.#removing = struckBy(plan, 'chain-removed');
  }

  observe(event: WorldEvent): void {
    this.#epochs.observe(event);
    this.#first.observe(event);
    if (event.kind === 'core' && event.core.kind === 'paused') this.#wasPaused.add(event.core.chainId);
    if (event.kind === 'share-left') this.#count(event.cosigner, event.message, event.epoch);
    if (event.kind === 'answered' && event.outcome.kind === 'denied') {
      const { cosigner } = event;
      this.#judge(
        cosigner,
        event.message,
        event.outcome,
        `${event.cosigner} to ${event.node}: ${event.outcome.message}`,
      );
    }
  }

  #count(cosigner: string, message: Uint8Array, epoch: number): void {
    const read = readSignBytes(message);
    if (read === undefined || read.isExtension) return;
    const key = `${epoch} ${hex(message)}`;
    const by = this.#shares.get(key) ?? new Set();
    this.#shares.set(key, by.add(cosigner));
    if (by.size !== this.#epochs.epoch(epoch).threshold) return;
    const signed = this.#signed.get(read.chainId) ?? [];
    signed.push(read);
    this.#signed.set(read.chainId, signed);
  }

  #judge(cosigner: string, message: Uint8Array, { code }: Extract<Outcome, { kind: 'denied' }>, text: string): void {
    const read = readSignBytes(message);
    if (read === undefined) return;
    // Only a second signer holds a chain in these schedules. `second-signers.ts` checks that it is due.
    if (code === 'HELD' && this.#wasPaused.has(read.chainId)) return;
    // A real node is disconnected when its chain is removed. `liveness.ts` checks that the chain comes back.
    if (this.#removing.has(cosigner) && code === 'NOT_SERVED') return;
    const rulesOut = (other: ReadSignBytes) => {
      const order = compareHrs(other, read);
      return order > 0 || (order === 0 && other.content !== read.content);
    };
    const signed = this.#signed.get(read.chainId);
    const isLeftOut = code === 'HEIGHT_LEFT_OUT';
    if (signed?.some(rulesOut) || (isLeftOut && this.#first.mayBeLeftOut(message))) return;
    const { members, threshold } = this.#epochs.of(cosigner);
    const marks = members.map((name) => this.#marks.of(name).get(read.chainId));
    // A cosigner that has signed nothing yet leaves out one height itself, even if the others have
    // signed something already.
    if (isLeftOut && marks.includes(undefined)) return;
    for (const variant of [message, ...variantsAmong(marks, read)]) {
      const against = marks.filter((mark) => {
        const order = mark === undefined ? -1 : compareHrs(mark, read);
        return order > 0 || (order === 0 && !equalBytes(mark?.signBytes, variant));
      });
      if (against.length < members.length - threshold + 1)
        throw new Violation('no refusal where a signature was due', `${hrsLabel(read)}: ${text}`);
    }
  }
}

/**
 * The marked votes that differ from the requested one in their timestamp only. Each of them would
 * answer the node too. Other timestamps need no check: marks that rule out the requested bytes also
 * rule out bytes that are on no disk.
 */
function variantsAmong(marks: readonly (DurableMark | undefined)[], asked: ReadSignBytes): Uint8Array[] {
  if (asked.step === 1) return [];
  return marks.flatMap((mark) => {
    if (mark?.signBytes === undefined || compareHrs(mark, asked) !== 0) return [];
    return readSignBytes(mark.signBytes)?.content === asked.content ? [mark.signBytes] : [];
  });
}

function equalBytes(a: Uint8Array | undefined, b: Uint8Array): boolean {
  return a !== undefined && hex(a) === hex(b);
}
