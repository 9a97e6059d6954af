/**
 * The rules for a chain that is reset (`resets.ts`). Rules 1, 3 and 6 hold under each of its reset numbers. No
 * signature has shares of two reset numbers. And the operators never come to a dead end.
 */

import { type CoreRecord, LivesRecord, RECORD_EPOCH, RECORD_MARK, RECORD_RESETS } from '@quorumsign/core';
import { compareHrs, decodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import type { Plan } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { RESET_CHAIN } from '../resets.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { AnswersAgree, type VerifySignature } from './answers-agree.js';
import { NoDoubleSign } from './no-double-sign.js';

/** The operators reset once. One more reset number shows a command that was repeated wrongly. */
const RESET_NUMBERS = 2;

export class ResetRules implements Checker {
  readonly #plan: Plan;
  readonly #byResetNumber: readonly (readonly Checker[])[];
  /** By cosigner: the reset number that is on its disk. */
  readonly #resets = new Map<string, number>();
  /** By cosigner and reset number: the highest mark that was on its disk. */
  readonly #marks = new Map<string, Map<number, MarkRecord>>();
  /** By nonce: its session. By session: the reset number of its first share. */
  readonly #sessions = new Map<string, string>();
  readonly #sessionResetNumbers = new Map<string, number>();

  constructor(plan: Plan, verify: VerifySignature) {
    this.#plan = plan;
    // A liar can show a signature of one reset number as one of the other.
    const answers = (): Checker[] => (plan.liars.length === 0 ? [new AnswersAgree(verify)] : []);
    this.#byResetNumber = Array.from({ length: RESET_NUMBERS }, () => [new NoDoubleSign(plan), ...answers()]);
  }

  observe(event: WorldEvent, nowMs: number): void {
    if (event.kind === 'fault' && event.code === 'RESET_STUCK') throw new Violation('a reset ends', event.text);
    if (event.kind === 'share-made') this.#sessions.set(event.nonce, event.session);
    if (event.kind === 'emptied' || event.kind === 'replaced') this.#marks.delete(event.cosigner);
    // A whole store begins with its epoch.
    if ('records' in event) this.#read(event.cosigner, event.records, event.records[0]?.type === RECORD_EPOCH);
    if (!('message' in event)) {
      for (const checker of this.#byResetNumber.flat()) checker.observe(event, nowMs);
      return;
    }
    // A clone may have another reset number than its original.
    if (readSignBytes(event.message)?.chainId !== RESET_CHAIN || this.#plan.faulty.includes(event.cosigner)) return;
    const resetNumber = this.#resets.get(event.cosigner) ?? 0;
    for (const checker of this.#byResetNumber[resetNumber] ?? []) checker.observe(event, nowMs);
    if (event.kind !== 'share-left' || this.#plan.liars.length > 0) return;
    const session = this.#sessions.get(event.nonce) ?? '';
    if ((this.#sessionResetNumbers.get(session) ?? resetNumber) !== resetNumber)
      throw new Violation(
        'no signature has shares of two reset numbers',
        `${event.cosigner} under reset number ${resetNumber}, to ${event.to}`,
      );
    this.#sessionResetNumbers.set(session, resetNumber);
  }

  /** @param isWhole - the records are the whole store */
  #read(cosigner: string, records: readonly CoreRecord[], isWhole: boolean): void {
    let resetNumber = isWhole ? 0 : (this.#resets.get(cosigner) ?? 0);
    const found = new Map<number, MarkRecord>();
    for (const { type, payload } of records) {
      const mark = type === RECORD_MARK ? decodeMarkRecord(payload) : undefined;
      if (mark?.chainId === RESET_CHAIN) found.set(resetNumber, mark);
      if (type !== RECORD_RESETS) continue;
      const record = LivesRecord.decode(payload);
      resetNumber = record.life;
      for (const other of record.others) found.set(other.life, decodeMarkRecord(other.mark));
    }
    this.#resets.set(cosigner, resetNumber);
    if (this.#plan.faulty.includes(cosigner)) return;
    if (resetNumber >= RESET_NUMBERS)
      throw new Violation('a repeated command resets once', `${cosigner} has reset number ${resetNumber}`);
    const known = this.#marks.get(cosigner) ?? new Map<number, MarkRecord>();
    for (const [of, before] of isWhole ? known : []) {
      const mark = found.get(of);
      if (mark === undefined || compareHrs(mark, before) < 0)
        throw new Violation('marks never fall under one reset number', `${cosigner}, reset number ${of}`);
    }
    this.#marks.set(cosigner, new Map([...known, ...found]));
  }
}
