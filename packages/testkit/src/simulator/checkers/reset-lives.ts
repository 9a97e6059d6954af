/**
 * The rules for a chain that is reset (`resets.ts`). Rules 1, 3 and 6 hold in each of its lives. No
 * signature has shares of two lives. And the operators never come to a dead end.
 */

import { type CoreRecord, LivesRecord, RECORD_EPOCH, RECORD_LIVES, RECORD_MARK } from '@quorumsign/core';
import { compareHrs, decodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import type { Plan } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { RESET_CHAIN } from '../resets.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { AnswersAgree, type VerifySignature } from './answers-agree.js';
import { NoDoubleSign } from './no-double-sign.js';

/** The operators reset once. One more life shows a command that was repeated wrongly. */
const LIVES = 2;

export class ResetLives implements Checker {
  readonly #plan: Plan;
  readonly #byLife: readonly (readonly Checker[])[];
  /** By cosigner: the life that is on its disk. */
  readonly #lives = new Map<string, number>();
  /** By cosigner and life: the highest mark that was on its disk. */
  readonly #marks = new Map<string, Map<number, MarkRecord>>();
  /** By nonce: its session. By session: the life of its first share. */
  readonly #sessions = new Map<string, string>();
  readonly #sessionLives = new Map<string, number>();

  constructor(plan: Plan, verify: VerifySignature) {
    this.#plan = plan;
    // A liar can show a signature of one life as one of the other.
    const answers = (): Checker[] => (plan.liars.length === 0 ? [new AnswersAgree(verify)] : []);
    this.#byLife = Array.from({ length: LIVES }, () => [new NoDoubleSign(plan), ...answers()]);
  }

  observe(event: WorldEvent, nowMs: number): void {
    if (event.kind === 'fault' && event.code === 'RESET_STUCK') throw new Violation('a reset ends', event.text);
    if (event.kind === 'share-made') this.#sessions.set(event.nonce, event.session);
    if (event.kind === 'emptied' || event.kind === 'replaced') this.#marks.delete(event.cosigner);
    // A whole store begins with its epoch.
    if ('records' in event) this.#read(event.cosigner, event.records, event.records[0]?.type === RECORD_EPOCH);
    if (!('message' in event)) {
      for (const checker of this.#byLife.flat()) checker.observe(event, nowMs);
      return;
    }
    // A clone may be in another life than its original.
    if (readSignBytes(event.message)?.chainId !== RESET_CHAIN || this.#plan.faulty.includes(event.cosigner)) return;
    const life = this.#lives.get(event.cosigner) ?? 0;
    for (const checker of this.#byLife[life] ?? []) checker.observe(event, nowMs);
    if (event.kind !== 'share-left' || this.#plan.liars.length > 0) return;
    const session = this.#sessions.get(event.nonce) ?? '';
    if ((this.#sessionLives.get(session) ?? life) !== life)
      throw new Violation('no signature has shares of two lives', `${event.cosigner} in life ${life}, to ${event.to}`);
    this.#sessionLives.set(session, life);
  }

  /** @param isWhole - the records are the whole store */
  #read(cosigner: string, records: readonly CoreRecord[], isWhole: boolean): void {
    let life = isWhole ? 0 : (this.#lives.get(cosigner) ?? 0);
    const found = new Map<number, MarkRecord>();
    for (const { type, payload } of records) {
      const mark = type === RECORD_MARK ? decodeMarkRecord(payload) : undefined;
      if (mark?.chainId === RESET_CHAIN) found.set(life, mark);
      if (type !== RECORD_LIVES) continue;
      const record = LivesRecord.decode(payload);
      life = record.life;
      for (const other of record.others) found.set(other.life, decodeMarkRecord(other.mark));
    }
    this.#lives.set(cosigner, life);
    if (this.#plan.faulty.includes(cosigner)) return;
    if (life >= LIVES) throw new Violation('a repeated command resets once', `${cosigner} is in life ${life}`);
    const known = this.#marks.get(cosigner) ?? new Map<number, MarkRecord>();
    for (const [of, before] of isWhole ? known : []) {
      const mark = found.get(of);
      if (mark === undefined || compareHrs(mark, before) < 0)
        throw new Violation('marks never fall within a life', `${cosigner}, life ${of}`);
    }
    this.#marks.set(cosigner, new Map([...known, ...found]));
  }
}
