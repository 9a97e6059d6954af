/**
 * Operators run `state reset` through the real planner, on one cosigner after the other, at any
 * moment. Either a chain has begun again, or one cosigner is reset by mistake while the chain goes
 * on. At the end they set right each cosigner whose status shows another reset number.
 *
 * That chain is one more than the plan lists, with its own nodes and its own checker. The other
 * checkers do not see it. So they demand of the other chains all that they demand without a reset.
 */

import { isProblem } from '@quorumsign/base';
import { type CoreRecord, foldRecords, planReset, RECORD_MARK, type RestoredStore } from '@quorumsign/core';
import { decodeMarkRecord } from '@quorumsign/sign-state';
import type { CosignerProcess, ProcessSurroundings } from './cosigner-process.js';
import type { Disk, OpenDisk } from './disk.js';
import type { Machine } from './machine.js';
import { type NodeSurroundings, SimulatedNode } from './node.js';
import { mayReplace, type Plan, type ResetPlan } from './plan.js';
import type { Random } from './random.js';
import { readSignBytes } from './read-sign-bytes.js';
import { signBytesOf } from './votes.js';
import type { WorldEvent } from './world-events.js';

export const RESET_CHAIN = 'chain-again';
const LOOK_MS = 100;
/** Time for the cosigners to come back and to choose a leader, ms. */
const SETTLE_MS_MAX = 6000;
/** A first height may be left out, and a leader may be about to hand over. */
const ATTEMPTS_MAX = 6;

/** The same plan with a reset. */
export function withReset(plan: Plan, random: Random): Plan {
  const { members, threshold, durationMs } = plan;
  const oldHeight = random.pick([0, 1000]);
  const fromMs = random.between(0.3, 0.8) * durationMs;
  const untilMs = random.pick([fromMs, durationMs, durationMs]);
  const visit = (name: string): ResetPlan['visits'][number] => ({
    name,
    atMs: random.between(fromMs, untilMs),
    times: random.pick([1, 1, 2]),
  });
  if (random.chance(0.25)) {
    const visits = [visit(random.pick(members))];
    return { ...plan, reset: { beginsMs: undefined, oldHeight, visits, forgotten: undefined } };
  }
  const late = random.some(members, random.below(members.length - threshold + 1));
  const forgotten = plan.change === undefined && !mayReplace(plan) ? late[0] : undefined;
  const visits = members.filter((name) => !late.includes(name)).map(visit);
  return { ...plan, reset: { beginsMs: fromMs, oldHeight, visits, forgotten } };
}

/** An event as the checkers of the other chains see it; undefined: not at all. */
export function withoutResetChain(event: WorldEvent): WorldEvent | undefined {
  if ('message' in event) return readSignBytes(event.message)?.chainId === RESET_CHAIN ? undefined : event;
  if (event.kind === 'core') {
    const { core } = event;
    // Before its reset, a cosigner may rightly find the heights of one of the two chains too high.
    return 'chainId' in core && core.chainId === RESET_CHAIN ? undefined : event;
  }
  if (!('records' in event)) return event;
  const records = event.records.filter(
    ({ type, payload }) => type !== RECORD_MARK || decodeMarkRecord(payload).chainId !== RESET_CHAIN,
  );
  return { ...event, records };
}

export interface ResetSurroundings extends Omit<NodeSurroundings, 'height'> {
  machine(name: string): Machine;
}

export class Resets {
  isDone = false;
  readonly #plan: Plan;
  readonly #reset: ResetPlan;
  readonly #world: ResetSurroundings;
  /** The commands that are typed on each machine before its cosigner starts again. */
  readonly #commands = new Map<string, { readonly resetNumber: number }[]>();
  #nodes: SimulatedNode[];
  #probed: Extract<WorldEvent, { kind: 'probed' }> | undefined;
  #isFinishing = false;
  /** The highest height that a node of the chain that goes on has asked for. */
  #highest = 0n;

  constructor(plan: Plan, reset: ResetPlan, world: ResetSurroundings) {
    this.#plan = plan;
    this.#reset = reset;
    this.#world = world;
    const { queue } = world;
    this.#nodes = this.#newNodes('old', reset.oldHeight, 0);
    const { beginsMs } = reset;
    if (beginsMs !== undefined) queue.at(beginsMs, () => this.#beginAgain(beginsMs));
    for (const { name, atMs, times } of reset.visits) queue.at(atMs, () => this.#type(name, 1, times));
  }

  /** The reset number under which the chain is signed in the end. */
  get #resetNumber(): number {
    return this.#reset.beginsMs === undefined ? 0 : 1;
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'probed') this.#probed = event;
    if (event.kind === 'healed') for (const node of this.#nodes) node.stop();
    const read = event.kind === 'asked' ? readSignBytes(event.message) : undefined;
    if (read?.chainId === RESET_CHAIN && read.height > this.#highest) this.#highest = read.height;
  }

  /** A machine's disk as its next process finds it: after the commands that the operator has typed. */
  diskOf(name: string, disk: Disk): ProcessSurroundings['disk'] {
    const open = (opened: (disk: OpenDisk | Error) => void): void =>
      disk.open((found) => {
        const [command] = this.#commands.get(name) ?? [];
        if (found instanceof Error || command === undefined) return opened(found);
        const claim = {
          chainId: RESET_CHAIN,
          floor: undefined,
          resetNumber: command.resetNumber,
          nowMs: this.#world.wallMs(),
        };
        const known = readable(found.records);
        // The command refuses such a store, and so does the cosigner. The checkers judge that.
        if (known === undefined) return opened(found);
        const verdict = planReset(known, claim);
        if (verdict.kind === 'refused') {
          this.#commands.delete(name);
          this.#stuck(`${name} refuses it with ${verdict.refusal.code}`);
          return opened(found);
        }
        // If the machine dies before this is done, the operator types the command again.
        found.append(verdict.records, (error) => {
          if (error !== undefined) return opened(error);
          this.#commands.get(name)?.shift();
          disk.kill();
          open(opened);
        });
      });
    return { open, kill: () => disk.kill(), losePower: () => disk.losePower() };
  }

  /**
   * The other chains were probed. Sets the reset numbers right, and asks for new heights.
   *
   * @returns whether that is done
   */
  finish(): boolean {
    if (this.#isFinishing) return this.isDone;
    this.#isFinishing = true;
    // Liars can hold up a change, and use up heights.
    if (this.#probed?.isOver !== true || this.#plan.faulty.length > 0) this.isDone = true;
    else this.#settle(this.#probed.cosigners, this.#world.queue.nowMs + SETTLE_MS_MAX);
    return this.isDone;
  }

  #settle(cosigners: readonly string[], untilMs: number): void {
    const { queue, process } = this.#world;
    const tended = cosigners.filter((name) => name !== this.#reset.forgotten);
    const isSettled = cosigners.every((name) => process(name)?.isSettled(cosigners.length - 1));
    const wrong = tended.find((name) => resetNumberAt(process(name)) !== this.#resetNumber);
    if (isSettled && wrong === undefined) {
      this.#probe(tended, ATTEMPTS_MAX);
      return;
    }
    if (isSettled && wrong !== undefined) {
      this.#type(wrong, this.#resetNumber, 1);
    } else if (queue.nowMs >= untilMs) {
      // A cluster that does not come together is the business of the other checkers.
      this.isDone = true;
      return;
    }
    if (queue.nowMs >= untilMs + cosigners.length * SETTLE_MS_MAX) this.#stuck(`${wrong} keeps another reset number`);
    else queue.after(LOOK_MS, () => this.#settle(cosigners, untilMs));
  }

  #probe([cosigner, ...rest]: readonly string[], attempts: number): void {
    const { queue, tell, process, wallMs } = this.#world;
    if (cosigner === undefined) {
      this.isDone = true;
      return;
    }
    const height = this.#highest + 1n;
    const message = signBytesOf({
      chainId: RESET_CHAIN,
      height,
      round: 0,
      step: 'prevote',
      block: 9,
      timeMs: wallMs(),
    });
    const asked = { node: 'operator', cosigner, message, extension: undefined };
    tell({ kind: 'asked', ...asked });
    const asking = process(cosigner);
    if (asking?.isReady !== true) {
      this.#stuck(`${cosigner} has ended`);
      return;
    }
    asking.sign(message, undefined, (outcome) => {
      tell({ kind: 'answered', ...asked, outcome });
      if (outcome.kind === 'signed') queue.after(LOOK_MS, () => this.#probe(rest, ATTEMPTS_MAX));
      else if (attempts > 1) queue.after(LOOK_MS, () => this.#probe([cosigner, ...rest], attempts - 1));
      // A broken Raft promises no progress. What it does sign is still checked.
      else if (this.#plan.raft === 'broken') this.#probe(rest, ATTEMPTS_MAX);
      else this.#stuck(`${cosigner} does not sign: ${outcome.kind === 'denied' ? outcome.message : outcome.reason}`);
    });
  }

  #beginAgain(nowMs: number): void {
    for (const node of this.#nodes) node.stop();
    this.#highest = 0n;
    this.#nodes = this.#newNodes('new', 0, nowMs);
  }

  /** Stops a cosigner, and types the command there. */
  #type(name: string, resetNumber: number, times: number): void {
    const { tell, machine, random } = this.#world;
    tell({ kind: 'fault', text: `state reset on ${name}, to number ${resetNumber}` });
    this.#commands.set(
      name,
      Array.from({ length: times }, () => ({ resetNumber })),
    );
    machine(name).kill('killed', { afterEffects: 0, forMs: random.between(5, 200) });
  }

  #stuck(why: string): void {
    this.isDone = true;
    this.#world.tell({ kind: 'fault', code: 'RESET_STUCK', text: `the reset is stuck: ${why}` });
  }

  /** Two nodes that often ask for different blocks. */
  #newNodes(age: string, height: number, sinceMs: number): SimulatedNode[] {
    const { queue, random } = this.#world;
    const { members, blockMs } = this.#plan;
    const habits = { chainId: RESET_CHAIN, contrary: 0.5, extensions: false, patienceMs: 300, fickle: 0.2 };
    return [`${age}-node-1`, `${age}-node-2`].map(
      (name) =>
        new SimulatedNode(
          { ...habits, name, home: random.pick(members) },
          {
            ...this.#world,
            random: random.fork(name),
            height: () => BigInt(height + 1 + Math.floor((queue.nowMs - sinceMs) / blockMs)),
          },
        ),
    );
  }
}

function resetNumberAt(process: CosignerProcess | undefined): number {
  return process?.epochs?.chains.find(({ chainId }) => chainId === RESET_CHAIN)?.resetNumber ?? 0;
}

/** A Raft that is broken on purpose can write a log that nobody can read. */
function readable(records: readonly CoreRecord[]): RestoredStore | undefined {
  try {
    return foldRecords(records);
  } catch (error) {
    if (isProblem(error, 'STORE_CONTENT')) return undefined;
    throw error;
  }
}
