/** What all parts of a careless schedule share: time, chance, the story, the tally and the first violation. */

import type { Frost } from '@quorumsign/frost';
import type { Script } from '../disasters/estate.js';
import { EventQueue } from '../event-queue.js';
import { fastFrost } from '../fast-frost.js';
import { WALL_MS } from '../machine.js';
import type { Plan } from '../plan.js';
import { Random } from '../random.js';
import type { WholeKey } from '../whole-key.js';
import type { Report, Tell } from '../world-events.js';

export const CHAIN = 'chain-1';
/** Nobody asks for it. It is what a cluster and its backups have before they get the other chain. */
export const IDLE_CHAIN = 'chain-idle';
export const BLOCK_MS = 500;
const LOOK_MS = 20;

export class Stage {
  readonly plan: Plan;
  readonly tell: Tell;
  readonly queue: EventQueue = new EventQueue();
  readonly frost: Frost = fastFrost();
  readonly tally: Record<string, number> = {};
  /** The operator's choices in the current act. */
  random: Random;
  violation: Report['violation'];
  #forks = 0;

  constructor(plan: Plan, tell: Tell) {
    this.plan = plan;
    this.tell = tell;
    this.random = this.fork();
  }

  /** The true time, ms since 1970. */
  get wallMs(): number {
    return WALL_MS + this.queue.nowMs;
  }

  fork(): Random {
    return new Random(this.plan.seed).fork(`careless ${this.#forks++}`);
  }

  say(text: string): void {
    this.tell({ kind: 'fault', text });
  }

  count(kind: 'act' | 'slip' | 'mishap' | 'refusal' | 'excuse' | 'done', name: string, detail = ''): void {
    const key = `${kind} ${name}`;
    this.tally[key] = (this.tally[key] ?? 0) + 1;
    this.say(`${key} ${detail}`);
  }

  /** Whether the operator makes this slip now. */
  slips(name: string, chance: number): boolean {
    const isMade = this.random.chance(chance);
    if (isMade) this.count('slip', name);
    return isMade;
  }

  /** More blocks than a watch reads back at its start. */
  longOutageMs(): number {
    this.count('act', 'long-outage');
    return this.random.between(22, 50) * BLOCK_MS;
  }

  /** It does not throw, because a core that is on the stack would take that for its own failure. */
  fail(rule: string, text: string): void {
    this.violation ??= { rule, text: `${rule}: ${text}`, atMs: this.queue.nowMs };
  }

  /** Runs a script beside the others. @returns its result, once it has ended */
  spawn<T>(script: Script<T>): () => { readonly value: T } | undefined {
    let result: { readonly value: T } | undefined;
    const step = (): void => {
      const next = script.next();
      if (next.done) result = next;
      else this.queue.after(next.value, step);
    };
    step();
    return () => result;
  }

  *until(isMet: () => boolean, waitMsMax: number): Script<boolean> {
    for (let ms = 0; ms < waitMsMax && !isMet(); ms += LOOK_MS) yield LOOK_MS;
    return isMet();
  }

  deal(identifiers: readonly number[] = this.plan.members.map((_, at) => at + 1), epoch = 1): WholeKey {
    const dealer = this.fork();
    const random = (length: number): Uint8Array => dealer.bytes(length);
    const secret = this.frost.randomSecret(random);
    return this.frost.deal({ secret, threshold: this.plan.threshold, identifiers, epoch, random });
  }
}
