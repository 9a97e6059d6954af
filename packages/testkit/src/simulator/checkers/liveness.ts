/**
 * Rule 7: the cluster signs again after the faults have stopped. A cosigner is useful if it is up
 * and still has everything it ever wrote. A first store is not useful while it waits for a member
 * that is down: then only `recover` helps.
 *
 * - Every honest cosigner that has its store is up.
 * - If at least t cosigners are useful, each of them gets a signature for a new height.
 * - If all cosigners are useful, every message that was asked for before is signed or refused. None
 *   is left hanging.
 * - If all cosigners are honest and up, a new height is signed at the first request. No vote is
 *   lost because the leader hands over.
 * - If nothing is wrong except the shares of some cosigners, every message is signed or refused
 *   from the beginning. The leader asks other cosigners, and later also the senders of the wrong
 *   shares again.
 */

import type { EpochOfPlan } from '../epochs.js';
import { type Plan, struckBy } from '../plan.js';
import { PROBE_NEW, PROBE_TOUCHED } from '../prober.js';
import { hrsLabel, readSignBytes } from '../read-sign-bytes.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';
import { isAdmitted } from './admissions.js';
import { AskedFirst } from './asked-first.js';
import { EpochsSeen } from './epochs-seen.js';

export class Liveness implements Checker {
  readonly #plan: Plan;
  readonly #areOnlySharesWrong: boolean;
  readonly #up = new Set<string>();
  /** Cosigners that have ended, and not started again. */
  readonly #down = new Set<string>();
  /** Cosigners that came back on an older or empty disk, and are not replaced yet. */
  readonly #forgetful = new Set<string>();
  /** Cosigners that were replaced by new machines. */
  readonly #replaced = new Set<string>();
  /** Cosigners that a change has removed. Their nodes go to the others. */
  readonly #removed = new Set<string>();
  /** By cosigner whose first store takes no part yet: the members that it waits for. */
  readonly #awaited = new Map<string, readonly string[]>();
  readonly #epochs: EpochsSeen;
  /** A liar can block a change of epoch, and with it all votes. */
  #mayBeBlocked = false;
  readonly #first: AskedFirst;
  /** The prober's requests that have no answer yet. */
  readonly #open = new Map<string, { readonly isNew: boolean; readonly cosigner: string; readonly text: string }>();

  /** The cosigners that the prober asks, and their threshold. */
  #asked: EpochOfPlan;

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#asked = plan;
    this.#first = new AskedFirst(plan);
    const { faults, liars, network } = plan;
    const isMoreWrong =
      faults.length > 0 || network.datagrams || liars.some(({ lies }) => lies.some((lie) => lie !== 'wrong-shares'));
    this.#areOnlySharesWrong = liars.length > 0 && !isMoreWrong;
    this.#epochs = new EpochsSeen(plan);
  }

  observe(event: WorldEvent): void {
    this.#first.observe(event);
    this.#epochs.observe(event);
    if (event.kind === 'probed') {
      this.#asked = { members: event.cosigners, threshold: this.#epochs.epoch(event.epoch).threshold };
      this.#mayBeBlocked = !event.isOver && this.#plan.faulty.length > 0;
    }
    if (event.kind === 'recovered') {
      this.#up.add(event.cosigner);
      this.#down.delete(event.cosigner);
    }
    if (event.kind === 'ended') {
      this.#up.delete(event.cosigner);
      this.#down.add(event.cosigner);
    }
    if (event.kind === 'rolled-back' || event.kind === 'emptied') this.#forgetful.add(event.cosigner);
    if (event.kind === 'replaced') {
      this.#forgetful.delete(event.cosigner);
      this.#replaced.add(event.cosigner);
    }
    if (event.kind === 'core' && event.core.kind === 'epoch' && event.core.what === 'left')
      this.#removed.add(event.cosigner);
    if (event.kind === 'core' && event.core.kind === 'waits') this.#awaited.set(event.cosigner, event.core.others);
    if (event.kind === 'replaced' || (event.kind === 'synced' && isAdmitted(event.records)))
      this.#awaited.delete(event.cosigner);
    if (event.kind !== 'asked' && event.kind !== 'answered') return;
    const { node, cosigner } = event;
    const hasGivenUp = event.kind === 'answered' && event.outcome.kind === 'gave-up';
    if (hasGivenUp && this.#areOnlySharesWrong) throw new Violation('wrong shares cost no vote', textOf(event));
    if (node !== PROBE_NEW && node !== PROBE_TOUCHED) return;
    const text = textOf(event);
    const isExcused = this.#removed.has(cosigner) || this.#mayBeRefused(event.message);
    if (hasGivenUp && node === PROBE_NEW && !isExcused) this.#gaveUp(text);
    if (event.kind === 'asked' && !(node === PROBE_NEW && this.#first.mayBeLeftOut(event.message)))
      this.#open.set(text, { isNew: node === PROBE_NEW, cosigner, text });
    if (event.kind === 'asked') return;
    if (event.outcome.kind === 'signed') this.#open.delete(text);
    // A refusal is not a signature. It settles a new height only if a liar may have used that
    // height before, or if the cosigners may leave it out.
    else if (event.outcome.kind === 'denied' && (node === PROBE_TOUCHED || this.#mayBeRefused(event.message)))
      this.#open.delete(text);
  }

  #gaveUp(text: string): void {
    const { faulty } = this.#plan;
    const isWhole = this.#asked.members.every((name) => this.#up.has(name)) && this.#forgetful.size === 0;
    // A disk that was slow still has old writes to finish, and votes wait behind them.
    const isQuick = struckBy(this.#plan, 'slow-disk').size === 0;
    if (isWhole && isQuick && faulty.length === 0)
      throw new Violation('no vote is lost to a leader that hands over', text);
  }

  #mayBeRefused(message: Uint8Array): boolean {
    return this.#plan.liars.length > 0 || this.#first.mayBeLeftOut(message);
  }

  finish(): void {
    const { faulty } = this.#plan;
    const down = [...this.#down].find((name) => !faulty.includes(name) && !this.#forgetful.has(name));
    if (down !== undefined) throw new Violation('an honest cosigner can always start again', down);
    if (this.#mayBeBlocked) return;
    const { members, threshold } = this.#asked;
    const waitsInVain = (name: string) => this.#awaited.get(name)?.some((other) => this.#down.has(other)) === true;
    const useful = members.filter((name) => this.#up.has(name) && !this.#forgetful.has(name) && !waitsInVain(name));
    // A liar may have reported to a new machine a height that the chain has not reached. It signs
    // nothing until the chain is there.
    const signers = useful.filter((name) => this.#plan.liars.length === 0 || !this.#replaced.has(name));
    for (const { isNew, cosigner, text } of this.#open.values()) {
      if (isNew && signers.length >= threshold && useful.includes(cosigner) && !this.#removed.has(cosigner))
        throw new Violation('a new height is signed', text);
      // Of those that are left, there may be fewer than t.
      if (!isNew && useful.length === members.length && useful.length >= threshold)
        throw new Violation('no height, round and step dies', text);
    }
  }
}

function textOf({ message, cosigner }: { message: Uint8Array; cosigner: string }): string {
  const read = readSignBytes(message);
  return read === undefined ? 'no vote' : `${hrsLabel(read)} asked of ${cosigner}`;
}
