/**
 * The operators of a cluster during a change of epoch. They authorise the change on each cosigner
 * that takes part in it, one after the other, and repeat this until the cosigner accepts. Later
 * they may withdraw from the change and make another one. Or they make a second change from the new
 * epoch.
 */

import { createHash } from 'node:crypto';
import { changeId, type Epoch, type EpochChange, type EpochedStatus, type KeyShareSet } from '@quorumsign/core';
import type { CosignerProcess } from './cosigner-process.js';
import { cosignersOf, resharingChange } from './epochs.js';
import type { EventQueue } from './event-queue.js';
import type { Plan, Resharing } from './plan.js';
import type { Random } from './random.js';
import type { Tell } from './world-events.js';

/** An epoch has the beginning of its change's id as its name. */
const EPOCH_NAME_DIGITS = 16;
/** From one try to the next, ms. */
const AGAIN_MS = 40;

export interface OperatorsSurroundings {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly tell: Tell;
  process(name: string): CosignerProcess | undefined;
  /** The key share set of an epoch on a cosigner's machine. */
  shareSet(name: string, epoch: Epoch): KeyShareSet | undefined;
  /** Whether the cosigner has lost its store, and is to be replaced. Nobody waits for it. */
  isLost(name: string): boolean;
}

export class Operators {
  readonly #world: OperatorsSurroundings;
  readonly #all: readonly string[];
  readonly #faulty: readonly string[];
  /** Cosigners on which the current change is authorised. */
  readonly #authorised = new Set<string>();
  /** Cosigners on which the change before it was authorised. */
  #before: readonly string[] = [];
  /** Cosigner and change: it has confirmed that it is out of that change. */
  readonly #withdrawn = new Set<string>();
  /** Earlier changes by the name of their epoch, with the cosigners on which they were authorised. */
  readonly #earlier = new Map<string, { readonly change: EpochChange; readonly authorised: readonly string[] }>();
  /** The current change, or the last one. */
  #change: EpochChange | undefined;
  /** The change to make if the current one can never begin. */
  #next: EpochChange | undefined;
  /** The change to make when every member is in the epoch that the current one begins. */
  #following: Resharing | undefined;
  #hasWithdrawn = false;

  /** @param first - the key share set of any member of the first epoch */
  constructor(plan: Plan, first: KeyShareSet, world: OperatorsSurroundings) {
    this.#world = world;
    this.#all = cosignersOf(plan);
    this.#faulty = plan.faulty;
    if (plan.change === undefined) return;
    const { atMs, withdrawAfterMs, dealersAfter, following } = plan.change;
    const change = resharingChange(first, plan.change, world.random.bytes(16));
    this.#change = change;
    world.queue.at(0, () => this.#tellMade(change));
    this.#next =
      dealersAfter && resharingChange(first, { ...plan.change, dealers: dealersAfter }, world.random.bytes(16));
    this.#following = following;
    for (const name of partiesOf(change))
      this.#world.queue.at(atMs + world.random.between(0, 20), () => this.#authorise(name, change));
    if (withdrawAfterMs !== undefined) this.#world.queue.at(atMs + withdrawAfterMs, () => this.#withdrawAll(change));
    if (following !== undefined) this.#world.queue.at(atMs, () => this.#follow(change, following));
  }

  /** Has the change authorised on all that take part in it. */
  make(change: EpochChange): void {
    if (this.#change !== undefined)
      this.#earlier.set(epochNameOf(this.#change), { change: this.#change, authorised: [...this.#authorised] });
    this.#hasWithdrawn = false;
    this.#authorised.clear();
    this.#change = change;
    this.#tellMade(change);
    for (const name of partiesOf(change)) this.#authorise(name, change);
  }

  /** Withdraws from the current change, and makes none of those that were planned after it. */
  giveUp(): void {
    this.#next = undefined;
    this.#following = undefined;
    if (this.#change !== undefined && !this.#hasWithdrawn) this.#withdrawAll(this.#change);
  }

  /**
   * Whether every cosigner that was informed of a change is done with it: in the next epoch, or out
   * of the change for good.
   */
  get isOver(): boolean {
    const [participant] = this.participants;
    const { isLost, process } = this.#world;
    const change = this.#change;
    if (change === undefined) return true;
    const hasBegun = participant?.epoch === change.epoch;
    if (this.#following !== undefined || (this.#next !== undefined && !hasBegun)) return false;
    if (!this.#hasWithdrawn && partiesOf(change).some((name) => !this.#authorised.has(name) && !isLost(name)))
      return false;
    // A withdrawal can come too late. Then the earlier change begins this epoch, with its own members.
    const winner = hasBegun ? this.#earlier.get(process(participant.name)?.epoch?.name ?? '') : undefined;
    const members = (winner?.change ?? change).members.map(({ name }) => name);
    const isSomeoneLost = members.some((name) => isLost(name));
    return [...this.#before, ...this.#authorised, ...(winner?.authorised ?? [])].every((name) => {
      if (isLost(name)) return true;
      const status = process(name)?.epochs;
      if (status === undefined) return false;
      if (!hasBegun) return !status.isClosed && status.change?.withdrawn !== false;
      const isOut = status.change?.withdrawn === true || !members.includes(name);
      // If a member has withdrawn, its change may stay under way. Another change can follow then.
      return isOut || (status.epoch.number === change.epoch && (isSomeoneLost || status.change?.isSettled !== false));
    });
  }

  /** Whether a change of epoch was made or planned. */
  get hasChanges(): boolean {
    return this.#change !== undefined;
  }

  /** The cosigners that are up and in the latest epoch. */
  get participants(): readonly { readonly name: string; readonly epoch: number }[] {
    const all = this.#all.flatMap((name) => {
      const epoch = this.#world.process(name)?.epochs?.epoch.number;
      return epoch === undefined || this.#world.isLost(name) ? [] : [{ name, epoch }];
    });
    const latest = Math.max(...all.map(({ epoch }) => epoch));
    return all.filter(({ epoch }) => epoch === latest);
  }

  #authorise(name: string, change: EpochChange): void {
    const { queue } = this.#world;
    const again = () => queue.after(AGAIN_MS, () => this.#authorise(name, change));
    if (this.#hasWithdrawn || this.#change !== change || this.#authorised.has(name)) return;
    const process = this.#world.process(name);
    if (process === undefined || !process.isReady) {
      again();
      return;
    }
    process.operate(
      (core, durable) => core.changeEpoch(change, durable),
      (problem) => {
        this.#tell(`the change to epoch ${change.epoch} is authorised on ${name}`, problem);
        // If another change has begun this epoch, there is nothing more to authorise. A dealer that
        // leaves is in no epoch then.
        const isMember = change.members.some((member) => member.name === name);
        const epoch = isMember ? process.epochs?.epoch.number : this.participants[0]?.epoch;
        const isDone = problem === undefined || (epoch ?? 0) >= change.epoch;
        if (isDone && this.#change === change) this.#authorised.add(name);
      },
    );
    again();
  }

  /** Withdraws from the change on all cosigners. From now on it is authorised on no further one. */
  #withdrawAll(change: EpochChange): void {
    if (this.#change !== change) return;
    this.#hasWithdrawn = true;
    for (const name of partiesOf(change)) this.#withdraw(name, idOf(change));
    if (this.#next !== undefined) this.#goOn(change, this.#next);
  }

  #withdraw(name: string, id: string): void {
    const { queue } = this.#world;
    const process = this.#world.process(name);
    const again = () => queue.after(AGAIN_MS, () => this.#withdraw(name, id));
    if (process === undefined || !process.isReady) {
      again();
      return;
    }
    const { change } = process.epochs ?? {};
    const isOut =
      change === undefined || this.#withdrawn.has(`${name} ${id}`) || (change.id === id && change.withdrawn);
    if (isOut) return;
    // A cosigner that is already in another change may still lose power, and forget that it is out
    // of this one. So the operators look again.
    if (change.id === id)
      process.operate(
        (core, durable) => core.withdrawFromChange(durable),
        (problem) => {
          this.#tell(`${name} is to withdraw from the change`, problem);
          if (problem === undefined) this.#withdrawn.add(`${name} ${id}`);
        },
      );
    again();
  }

  /** Makes another change as soon as the first one is given up everywhere. */
  #goOn(first: EpochChange, next: EpochChange): void {
    if (this.#next !== next) return;
    const id = idOf(first);
    const parties = partiesOf(first).filter((name) => !this.#faulty.includes(name));
    const statuses = parties.map((name) => this.#world.process(name)?.epochs);
    if (statuses.every((status) => status?.epoch.number === 2 && status.change === undefined)) return;
    const isOut = statuses.every(
      (status) => status !== undefined && !status.isClosed && status.epoch.number < 2 && !isIn(status.change, id),
    );
    if (!isOut) {
      this.#world.queue.after(AGAIN_MS, () => this.#goOn(first, next));
      return;
    }
    this.#next = undefined;
    this.make(next);
  }

  /**
   * Makes the second change, from the epoch that has begun. Some members may not know yet that all
   * of them are in it.
   */
  #follow(change: EpochChange, following: Resharing): void {
    if (this.#following !== following) return;
    const epochs = change.members.map(({ name }) => this.#world.process(name)?.epochs?.epoch);
    const [member, epoch] = [change.members[0]?.name, epochs[0]];
    const areIn = epochs.every((each) => each?.number === change.epoch);
    const shareSet = areIn && member && epoch ? this.#world.shareSet(member, epoch) : undefined;
    if (shareSet === undefined) {
      this.#world.queue.after(AGAIN_MS, () => this.#follow(change, following));
      return;
    }
    this.#following = undefined;
    this.#before = [...this.#authorised];
    this.make(resharingChange(shareSet, following, this.#world.random.bytes(16)));
  }

  #tellMade(change: EpochChange): void {
    const { epoch, threshold } = change;
    const members = change.members.map(({ name }) => name);
    this.#world.tell({
      kind: 'change-made',
      epoch,
      name: epochNameOf(change),
      members,
      threshold,
    });
  }

  #tell(what: string, problem: string | undefined): void {
    this.#world.tell({ kind: 'fault', text: problem === undefined ? what : `${what}: ${problem}` });
  }
}

function partiesOf({ dealers, members }: EpochChange): string[] {
  return [...new Set([...dealers, ...members.map(({ name }) => name)])];
}

function idOf(change: EpochChange): string {
  return changeId(change, (bytes) => createHash('sha256').update(bytes).digest());
}

function epochNameOf(change: EpochChange): string {
  return idOf(change).slice(0, EPOCH_NAME_DIGITS);
}

/** Whether a cosigner takes part in a change, and has not withdrawn from it. */
function isIn(change: EpochedStatus['change'], id: string): boolean {
  return change?.id === id && !change.withdrawn;
}
