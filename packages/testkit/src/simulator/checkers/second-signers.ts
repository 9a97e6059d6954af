/**
 * Only a second signer pauses a chain, whatever the endpoints say. A paused cosigner releases no
 * share of that key until it is resumed, also after a restart. A healthy cluster notices a second
 * signer.
 */

import { type CoreRecord, PauseRecord, RECORD_PAUSE } from '@quorumsign/core';
import { keyIdOf } from '../next-keys.js';
import { mayReplace, type Plan, struckBy } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { hex } from '../watched-frost.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class SecondSigners implements Checker {
  readonly #plan: Plan;
  readonly #foreign = new Set<string>();
  /** `COSIGNER CHAIN`, as far as the disks say. */
  readonly #paused = new Set<string>();
  /** A coordinator's own share counts from the time when it was made. */
  readonly #madeBefore = new Set<string>();
  /** A Raft that is broken on purpose can write a log that nobody can read. Its cosigner never starts again. */
  readonly #unreadable = new Set<string>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'second-signer') this.#foreign.add(hex(event.signBytes));
    if (event.kind === 'second-signer-stopped') this.#assertNoticed();
    if (!('cosigner' in event) || this.#plan.faulty.includes(event.cosigner)) return;
    const { cosigner } = event;
    if (event.kind === 'ended' && this.#plan.raft === 'broken' && event.code === 'STORE_CONTENT')
      this.#unreadable.add(cosigner);
    if (event.kind === 'synced') this.#read(cosigner, event.records);
    if (event.kind === 'emptied' || event.kind === 'replaced')
      for (const chainId of this.#plan.chains) this.#paused.delete(`${cosigner} ${chainId}`);
    // What a killed process had written may be on its disk without a sync.
    if (event.kind === 'recovered') this.#read(cosigner, event.records);
    if (event.kind === 'share-made' && !this.#plan.chains.every((each) => this.#paused.has(`${cosigner} ${each}`)))
      this.#madeBefore.add(event.nonce);
    if (event.kind !== 'share-left' || (event.to === cosigner && this.#madeBefore.has(event.nonce))) return;
    // The second signer has only the first key, whose id is that of its chain.
    const keyId = keyIdOf(this.#plan, event.message) ?? readSignBytes(event.message)?.chainId;
    if (this.#paused.has(`${cosigner} ${keyId}`))
      throw new Violation('a paused cosigner gives no share', `${cosigner} gave one to ${event.to}`);
  }

  #read(cosigner: string, records: readonly CoreRecord[]): void {
    for (const { type, payload } of records) {
      if (type !== RECORD_PAUSE) continue;
      const { chainId, foreign } = PauseRecord.decode(payload);
      if (foreign === undefined) this.#paused.delete(`${cosigner} ${chainId}`);
      else if (this.#foreign.has(hex(foreign.signBytes))) this.#paused.add(`${cosigner} ${chainId}`);
      else throw new Violation('only a second signer pauses a chain', `${cosigner} has paused ${chainId}`);
    }
  }

  #assertNoticed(): void {
    const plan = this.#plan;
    const isPlain = plan.change === undefined && plan.turns === undefined && !mayReplace(plan) && !plan.isFirstStart;
    const isSeen = plan.sight?.endpoints.includes('honest') === true && struckBy(plan, 'clock-jump').size === 0;
    if (!isPlain || !isSeen) return;
    const running = plan.members.filter((name) => !this.#unreadable.has(name));
    for (const chainId of plan.chains) {
      const signing = running.filter((name) => !this.#paused.has(`${name} ${chainId}`));
      if (signing.length > 0)
        throw new Violation('a second signer pauses every cosigner', `not ${signing.join(', ')}, on ${chainId}`);
    }
  }
}
