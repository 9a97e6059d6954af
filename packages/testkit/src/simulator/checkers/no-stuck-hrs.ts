/**
 * Part of rule 7, and property L of the model (`test/model/README.md`). It concerns the highest
 * HRS that is marked on any disk. Some message there must always be able to get t shares. They come
 * from the cosigners that marked exactly this message, and from those whose mark is lower.
 *
 * If the marks at one HRS are split among too many messages, every message there is refused from
 * then on. Each refusal follows the rules, but the validator loses a vote. HRSs below the highest
 * mark are superseded.
 */

import { RECORD_MARK } from '@quorumsign/core';
import type { Plan } from '../plan.js';
import { compareHrs, hrsLabel } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import type { DurableMark, DurableMarks } from './durable-marks.js';

export class NoStuckHrs implements Checker {
  readonly #plan: Plan;
  readonly #marks: DurableMarks;

  constructor(plan: Plan, marks: DurableMarks) {
    this.#plan = plan;
    this.#marks = marks;
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'synced' || event.records.every(({ type }) => type !== RECORD_MARK)) return;
    for (const chainId of this.#plan.chains) this.#look(chainId);
  }

  #look(chainId: string): void {
    const { members, threshold } = this.#plan;
    const marks = members.flatMap((name) => this.#marks.of(name).get(chainId) ?? []);
    const highest = marks.reduce<DurableMark | undefined>(
      (found, mark) => (found === undefined || compareHrs(mark, found) > 0 ? mark : found),
      undefined,
    );
    if (highest === undefined) return;
    const there = marks.filter((mark) => compareHrs(mark, highest) === 0);
    const free = members.length - there.length;
    const byMessage = new Map<string, number>();
    for (const { signBytes } of there) {
      const key = signBytes === undefined ? '' : hex(signBytes);
      byMessage.set(key, (byMessage.get(key) ?? 0) + 1);
    }
    if (free + Math.max(...byMessage.values()) >= threshold) return;
    const split = [...byMessage.values()].join(' and ');
    throw new Violation('no height, round and step dies', `${hrsLabel(highest)} is marked ${split}, ${free} are free`);
  }
}
