/**
 * Operators replace cosigners that have no store any more: the disk is lost, or the fence has
 * refused it. As the manual says, the cosigner gets a new machine with the same name, and a change
 * of epoch takes it in.
 *
 * There is one change at a time. If another one is under way and comes to no end, the operators
 * withdraw from it. They also withdraw from their own if one more machine is lost meanwhile.
 *
 * A member can miss the beginning of its epoch, and a dealer can then be lost. That member never
 * gets its share. So the next change renews it too, unless it was only late.
 */

import { type EpochChange, type KeyShareSet, planChange } from '@quorumsign/core';
import type { CosignerProcess } from './cosigner-process.js';
import { addressOf, CLUSTER } from './epochs.js';
import type { EventQueue } from './event-queue.js';
import type { Machine } from './machine.js';
import type { Operators } from './operators.js';
import type { Random } from './random.js';

const LOOK_MS = 40;
/** How long the operators wait for a change to end. */
const PATIENCE_MS = 2000;

export interface ReplacementsSurroundings {
  readonly queue: EventQueue;
  readonly random: Random;
  operators(): Operators;
  machine(name: string): Machine;
}

export class Replacements {
  readonly #world: ReplacementsSurroundings;
  /** Cosigners that are to be replaced, and are not in a new epoch yet. */
  readonly #lost = new Set<string>();
  /** Those of them that still have their stores, and the epoch that each has not begun. */
  readonly #late = new Map<string, number>();
  /** Cosigners that had left the cluster already when they lost their stores. */
  readonly #gone = new Set<string>();
  /** The change that takes some of them in. */
  #change: EpochChange | undefined;
  /** Whether they have withdrawn from the change that is under way. */
  #hasGivenUp = false;
  /** When the operators last began to wait for a change. */
  #sinceMs = 0;

  constructor(world: ReplacementsSurroundings) {
    this.#world = world;
  }

  /** Whether nobody is left to be replaced. */
  get isOver(): boolean {
    return this.#lost.size === 0;
  }

  /** Whether nobody waits for the cosigner, because it has no store any more. */
  isLost(name: string): boolean {
    return this.#lost.has(name) || this.#gone.has(name);
  }

  /** An operator hears that a cosigner has lost its store. */
  heard(name: string): void {
    const isFirst = this.isOver;
    this.#lost.add(name);
    this.#late.delete(name);
    // The change that was to take it in cannot do so any more.
    if (this.#change?.members.some((member) => member.name === name)) this.#giveUp();
    if (!isFirst) return;
    this.#sinceMs = this.#world.queue.nowMs;
    this.#look();
  }

  #look(): void {
    const { queue } = this.#world;
    const operators = this.#world.operators();
    for (const name of this.#lost) if (this.#isBack(name)) this.#lost.delete(name);
    if (this.isOver) {
      this.#change = undefined;
      return;
    }
    if (operators.isOver) this.#replace();
    else if (queue.nowMs - this.#sinceMs > PATIENCE_MS) {
      if (this.#hasGivenUp) this.#leaveBehind(operators.participants.map(({ name }) => name));
      this.#giveUp();
    }
    queue.after(LOOK_MS, () => this.#look());
  }

  #isBack(name: string): boolean {
    const epoch = this.#process(name)?.epochs?.epoch.number;
    if (epoch !== undefined && epoch === this.#late.get(name)) return true;
    return this.#change?.members.some((member) => member.name === name) === true && epoch === this.#change.epoch;
  }

  /** Members of the latest epoch that are not in it are renewed, too. */
  #leaveBehind(present: readonly string[]): void {
    const shareSet = this.#shareSet(present);
    if (shareSet === undefined) return;
    for (const { name } of shareSet.members) {
      // A process that hangs for a while is not present, but it may well be in the epoch.
      if (this.#lost.has(name) || this.#process(name)?.epoch?.number === shareSet.epoch.number) continue;
      this.#lost.add(name);
      this.#late.set(name, shareSet.epoch.number);
    }
  }

  #giveUp(): void {
    this.#hasGivenUp = true;
    this.#world.operators().giveUp();
    this.#sinceMs = this.#world.queue.nowMs;
  }

  #replace(): void {
    const { queue, random, machine } = this.#world;
    const operators = this.#world.operators();
    const present = operators.participants.map(({ name }) => name).filter((name) => !this.#lost.has(name));
    const shareSet = this.#shareSet(random.some(present, 1));
    if (shareSet === undefined) return;
    const members = shareSet.members.map(({ name }) => name);
    for (const name of this.#lost) {
      if (members.includes(name)) continue;
      this.#lost.delete(name);
      this.#gone.add(name);
    }
    const planned = planChange(
      // The dealers are chosen at random. With the same dealers, a change could fail again and
      // again.
      { cluster: CLUSTER, shareSet, present: random.some(present, shareSet.threshold), addressOf },
      { remove: [], add: [], renew: [...this.#lost], threshold: undefined },
      random.bytes(16),
    );
    if (this.isOver || 'problem' in planned) return;
    for (const name of this.#lost) machine(name).replace();
    this.#late.clear();
    this.#change = planned;
    this.#hasGivenUp = false;
    this.#sinceMs = queue.nowMs;
    operators.make(planned);
  }

  /** The key share set of the epoch that the first of these is in. */
  #shareSet([name]: readonly string[]): KeyShareSet | undefined {
    const epoch = name === undefined ? undefined : this.#process(name)?.epochs?.epoch;
    return name === undefined || epoch === undefined ? undefined : this.#world.machine(name).home.shareSetOf(epoch);
  }

  #process(name: string): CosignerProcess | undefined {
    return this.#world.machine(name).process;
  }
}
