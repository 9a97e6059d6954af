/**
 * Rule 2: before a share leaves, its exact message was the mark on the disk of the cosigner that
 * made it. For the share of an extension, the mark was its own precommit.
 *
 * The mark may have moved on by the time the share is seen. A process that was stopped learns late
 * about its syncs. And a coordinator's own share is seen only when it goes into the signature.
 */

import type { Plan } from '../plan.js';
import { compareHrs, hrsLabel, type ReadSignBytes, readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import type { DurableMark, DurableMarks } from './durable-marks.js';

export class MarkBeforeShare implements Checker {
  readonly #plan: Plan;
  readonly #marks: DurableMarks;
  /**
   * Marks that were handled already. A mark stays the same object until it changes, and most syncs
   * change none.
   */
  readonly #seen = new WeakSet<DurableMark>();
  /** Every message that was a mark on disk, by cosigner. */
  readonly #marked = new Map<string, Map<string, Uint8Array>>();

  constructor(plan: Plan, marks: DurableMarks) {
    this.#plan = plan;
    this.#marks = marks;
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'synced' || event.kind === 'recovered') this.#remember(event.cosigner);
    if (event.kind !== 'share-left' || this.#plan.faulty.includes(event.cosigner)) return;
    const { cosigner, message } = event;
    const read = readSignBytes(message);
    if (read === undefined) throw new Violation('nothing but votes is signed', `by ${cosigner}`);
    if (this.#wasMarked(cosigner, read, message)) return;
    const mark = this.#marks.of(cosigner).get(read.chainId);
    const found = mark === undefined ? 'no mark' : hrsLabel(mark);
    const what = read.isExtension ? 'an extension at ' : '';
    throw new Violation(
      'a mark on disk for every share',
      `${cosigner} signed ${what}${hrsLabel(read)}; on its disk: ${found}`,
    );
  }

  #wasMarked(cosigner: string, read: ReadSignBytes, message: Uint8Array): boolean {
    const marked = this.#marked.get(cosigner);
    return read.isExtension
      ? [...(marked?.values() ?? [])].some((each) => belongsTo(each, read))
      : marked?.has(hex(message)) === true;
  }

  #remember(cosigner: string): void {
    const marked = this.#marked.get(cosigner) ?? new Map<string, Uint8Array>();
    this.#marked.set(cosigner, marked);
    for (const mark of this.#marks.of(cosigner).values()) {
      if (this.#seen.has(mark)) continue;
      this.#seen.add(mark);
      const { signBytes } = mark;
      if (signBytes !== undefined) marked.set(hex(signBytes), signBytes);
    }
  }
}

/** Whether an extension belongs to a marked precommit. */
function belongsTo(signBytes: Uint8Array, extension: ReadSignBytes): boolean {
  const marked = readSignBytes(signBytes);
  return (
    marked !== undefined && marked.chainId === extension.chainId && compareHrs(marked, extension) === 0 && !marked.isNil
  );
}
