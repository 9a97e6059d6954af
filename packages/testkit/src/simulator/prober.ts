/**
 * Asks the cosigners again after all faults have stopped:
 *
 * - First, the messages that were asked for last. Each must now be signed or refused.
 * - Then, a new height through every cosigner. It must be signed although the leader hands over
 *   meanwhile.
 * - In some schedules, a rush: nodes at all cosigners ask without a pause.
 *
 * The checkers decide whether everything was signed, and soon enough.
 */

import type { CosignerProcess } from './cosigner-process.js';
import type { EventQueue } from './event-queue.js';
import type { Operators } from './operators.js';
import { endsInRush, type Plan } from './plan.js';
import { compareHrs, hrsLabel, type ReadSignBytes, readSignBytes } from './read-sign-bytes.js';
import type { Replacements } from './replacements.js';
import { signBytesOf } from './votes.js';
import type { Tell, WorldEvent } from './world-events.js';

/** Longest time until connections and a leader are back after healing, ms. */
const SETTLE_MS_MAX = 3000;
/** The same for a schedule with a change of epoch. */
const CHANGED_MS_MAX = 12_000;
const LOOK_MS = 50;
/**
 * Longest time that a write or a frame from before the healing takes. Everybody may have withdrawn
 * from a change, and all the same the log still ends the epoch, because that entry is under way.
 */
const UNDER_WAY_MS_MAX = 1000;
/** Longest time for each round of requests, ms. */
export const PROBE_MS = 6000;
const TOUCHED_MAX = 6;
/**
 * Time from the request to the first cosigner until the leader hands over, ms. For the second
 * cosigner it is twice as long, and so on.
 */
const HAND_OVER_MS = 0.7;
/**
 * Time from the last hand-over to the rush, ms. By then the hand-over is complete, or it has failed
 * and the old leader goes on.
 */
const BEFORE_RUSH_MS = 500;
/** Heights in a rush: several times the number of commitments that are ready. */
const RUSH_HEIGHTS = 12n;
/** Node names in the prober's requests: for old messages, for new heights, and for the rush. */
export const PROBE_TOUCHED = 'prober, of old';
export const PROBE_NEW = 'prober, of new';
export const PROBE_RUSH = 'prober, in a rush';

export interface ProberSurroundings {
  readonly queue: EventQueue;
  readonly tell: Tell;
  readonly members: readonly string[];
  process(name: string): CosignerProcess | undefined;
  readonly operators: Operators;
  readonly replacements: Replacements;
  /** The height of the chains, as operators see it. */
  height(): bigint;
  /** The true time, ms since 1970. */
  wallMs(): number;
  /** Makes the leader hand over its leadership. */
  handOver(): void;
}

export class Prober {
  isDone = false;
  readonly #plan: Plan;
  readonly #world: ProberSurroundings;
  /** By HRS: the first message that was asked for there. */
  readonly #asked = new Map<string, { readonly read: ReadSignBytes; readonly message: Uint8Array }>();
  #highest = 0n;
  /** The cosigners that the prober asks. */
  #members: readonly string[] = [];

  constructor(plan: Plan, world: ProberSurroundings) {
    this.#plan = plan;
    this.#world = world;
  }

  observe(event: WorldEvent): void {
    if (event.kind !== 'asked' && event.kind !== 'share-left') return;
    const { message } = event;
    const read = readSignBytes(message);
    if (read === undefined) return;
    if (read.height > this.#highest) this.#highest = read.height;
    if (event.kind !== 'asked') return;
    const key = hrsLabel(read);
    if (!this.#asked.has(key)) this.#asked.set(key, { read, message });
  }

  begin(): void {
    const { queue, tell, operators, replacements } = this.#world;
    const healedMs = queue.nowMs;
    let settledMs: number | undefined;
    const look = () => {
      const { hasChanges, participants } = operators;
      const cosigners = hasChanges ? participants.map(({ name }) => name) : this.#world.members;
      const isOver = operators.isOver && replacements.isOver;
      const isSettled = isOver && this.#areSettled(cosigners);
      const waitMs = hasChanges || !replacements.isOver ? CHANGED_MS_MAX : SETTLE_MS_MAX;
      settledMs = isSettled ? (settledMs ?? queue.nowMs) : undefined;
      const stillMs = settledMs === undefined ? 0 : queue.nowMs - settledMs;
      const isStill = isSettled && (!hasChanges || stillMs >= UNDER_WAY_MS_MAX);
      if (!isStill && queue.nowMs < healedMs + waitMs) {
        queue.after(LOOK_MS, look);
        return;
      }
      this.#members = cosigners;
      tell({ kind: 'probed', epoch: participants[0]?.epoch ?? 0, cosigners, isOver });
      this.#askTouched();
    };
    queue.after(LOOK_MS, look);
  }

  #areSettled(cosigners: readonly string[]): boolean {
    return cosigners.every((name) => this.#world.process(name)?.isSettled(cosigners.length - 1));
  }

  #askTouched(): void {
    const { queue } = this.#world;
    const members = this.#members;
    const last = [...this.#asked.values()]
      .sort((a, b) => compareHrs(a.read, b.read))
      .slice(-TOUCHED_MAX)
      .map(({ message }) => message);
    let left = last.length;
    let isOver = false;
    const next = () => {
      if (isOver) return;
      isOver = true;
      this.#askNew(0);
    };
    if (left === 0) next();
    for (const [at, message] of last.entries()) {
      this.#ask(PROBE_TOUCHED, members[at % members.length] ?? '', message, () => {
        if (--left === 0) next();
      });
    }
    queue.after(PROBE_MS, next);
  }

  /**
   * Asks for a new height through one cosigner after the other. With two at once, the higher height
   * would rule out the lower one.
   */
  #askNew(at: number): void {
    const name = this.#members[at];
    if (name === undefined) {
      if (endsInRush(this.#plan)) this.#world.queue.after(BEFORE_RUSH_MS, () => this.#rush());
      else this.isDone = true;
      return;
    }
    let left = this.#plan.chains.length;
    let isOver = false;
    const next = () => {
      if (isOver) return;
      isOver = true;
      this.#askNew(at + 1);
    };
    const height = this.#newHeight();
    for (const chainId of this.#plan.chains) {
      const timeMs = this.#world.wallMs();
      this.#ask(PROBE_NEW, name, signBytesOf({ chainId, height, round: 0, step: 'prevote', block: 9, timeMs }), () => {
        if (--left === 0) next();
      });
    }
    const { queue, handOver } = this.#world;
    queue.after(HAND_OVER_MS * (at + 1), handOver);
    queue.after(PROBE_MS, next);
  }

  /**
   * A node at each cosigner asks for the next height as soon as it has an answer. A node that is
   * behind skips to the height of the others.
   */
  #rush(): void {
    const { queue } = this.#world;
    const members = this.#members;
    const [chainId] = this.#plan.chains;
    const isSettled = this.#areSettled(members);
    const first = this.#newHeight();
    let latest = first;
    let left = members.length;
    const ask = (name: string, height: bigint) => {
      if (chainId === undefined || height >= first + RUSH_HEIGHTS) {
        this.isDone = --left === 0;
        return;
      }
      if (height > latest) latest = height;
      const timeMs = this.#world.wallMs();
      const message = signBytesOf({ chainId, height, round: 0, step: 'prevote', block: 9, timeMs });
      this.#ask(PROBE_RUSH, name, message, () => ask(name, height < latest ? latest : height + 1n));
    };
    if (isSettled) for (const name of members) ask(name, first);
    else this.isDone = true;
    queue.after(PROBE_MS, () => {
      this.isDone = true;
    });
  }

  /**
   * A height above everything that was asked for, and at least that of the chain.
   */
  #newHeight(): bigint {
    const now = this.#world.height();
    return (now > this.#highest ? now : this.#highest) + 1n;
  }

  /** Asks a cosigner until it signs or refuses. Asks again whenever it gives up or restarts. */
  #ask(node: string, cosigner: string, message: Uint8Array, answered: () => void): void {
    const { tell, queue } = this.#world;
    if (this.isDone) return;
    tell({ kind: 'asked', node, cosigner, message, extension: undefined });
    const process = this.#world.process(cosigner);
    let isOver = false;
    const again = () => {
      if (isOver) return;
      isOver = true;
      queue.after(LOOK_MS, () => this.#ask(node, cosigner, message, answered));
    };
    if (process === undefined || !process.isReady) {
      again();
      return;
    }
    process.sign(message, undefined, (outcome) => {
      if (isOver) return;
      tell({ kind: 'answered', node, cosigner, message, extension: undefined, outcome });
      if (outcome.kind === 'gave-up') again();
      else {
        isOver = true;
        answered();
      }
    });
    const look = () => {
      if (isOver || this.isDone) return;
      if (process.isUp) queue.after(2 * LOOK_MS, look);
      else again();
    };
    queue.after(2 * LOOK_MS, look);
  }
}
