/**
 * Cosigners that make a key together, in memory and in one thread. Everything happens in order.
 * Disks are slow: what is written is there at the next tick.
 */

import { createHash } from 'node:crypto';
import { loadFrost } from '@quorumsign/frost';
import { KeyAnswer, KeyQuestion } from '../../src/gen/cosigner/key-generation.js';
import { KeyGeneration } from '../../src/key-generation/key-generation.js';
import type { GeneratedKey, KeyOutcome, Situation } from '../../src/key-generation/types.js';
import { prng } from '../core-cluster.js';

export const CHAIN = 'new-1';
export const frost = await loadFrost();
/** More than any run may take. */
const TICKS_MAX = 100;

interface Machine {
  readonly name: string;
  machine: KeyGeneration | undefined;
  /** What is on its disk. */
  held: GeneratedKey | undefined;
  final: GeneratedKey | undefined;
  refusal: string | undefined;
}

export class GenerationCluster {
  readonly machines: readonly Machine[];
  readonly threshold: number;
  /** Questions and answers until now. */
  messages = 0;
  /** Called before each message. */
  before: (message: number) => void = () => {};
  /** What becomes of an answer on its way. */
  change: (from: string, to: string, answer: KeyAnswer) => void = () => {};
  changeQuestion: (from: string, to: string, question: KeyQuestion) => void = () => {};
  epoch = 1;
  /** What this one writes does not come to an end. */
  hanging = '';
  readonly #draw: (bound: number) => number;
  #queue: (() => void)[] = [];
  #writes: (() => void)[] = [];

  constructor(count: number, threshold: number, seed = 7) {
    this.#draw = prng(seed);
    this.threshold = threshold;
    this.machines = ['a', 'b', 'c', 'd', 'e'].slice(0, count).map((name) => ({
      name,
      machine: undefined,
      held: undefined,
      final: undefined,
      refusal: undefined,
    }));
    for (const { name } of this.machines) this.start(name);
  }

  readonly random = (length: number) => Uint8Array.from({ length }, () => this.#draw(256));

  at(name: string): Machine {
    const found = this.machines.find((each) => each.name === name);
    if (found === undefined) throw new Error(`no machine ${name}`);
    return found;
  }

  start(name: string): void {
    const own = this.at(name);
    // A process that was killed sees none of its writes end.
    const later = (run: () => void) =>
      this.#queue.push(() => {
        if (own.machine === machine) run();
      });
    const machine: KeyGeneration = new KeyGeneration(
      {
        name,
        frost,
        randomBytes: this.random,
        sha256: (bytes) => createHash('sha256').update(bytes).digest(),
        sha512: (bytes) => createHash('sha512').update(bytes).digest(),
        situation: () => this.#situation(own),
        ask: (peer, question, answered) =>
          this.#send(name, peer, question, (answer, reason) => later(() => answered(answer, reason ?? ''))),
        hold: (key, done) =>
          this.#writes.push(() => {
            if (own.machine !== machine || this.hanging === name) return;
            own.held = copyOf(key);
            done(undefined);
          }),
        use: (key, done) =>
          this.#writes.push(() => {
            if (own.machine !== machine || this.hanging === name) return;
            this.#assertAllHave(key);
            own.final = copyOf(key);
            own.held = undefined;
            done(undefined);
          }),
        ended: () => {},
      },
      own.held === undefined ? [] : [copyOf(own.held)],
    );
    own.machine = machine;
  }

  kill(name: string): void {
    this.at(name).machine = undefined;
  }

  /** An operator types the command on a cosigner. */
  generate(name: string): KeyOutcome {
    let outcome: KeyOutcome | undefined;
    this.at(name).machine?.generate(CHAIN, (found) => {
      outcome = found;
    });
    for (let ticks = 0; ticks < TICKS_MAX; ticks++) {
      this.deliver();
      if (outcome !== undefined) break;
      if (this.at(name).machine === undefined) return { problem: 'killed' };
      this.tick();
    }
    if (outcome === undefined) throw new Error(`expected an end within ${TICKS_MAX} ticks, found none`);
    return outcome;
  }

  /** The others find out that the run is over. */
  settle(): void {
    for (let ticks = 0; ticks < TICKS_MAX; ticks++) {
      this.tick();
      this.deliver();
    }
  }

  tick(): void {
    this.#queue.push(...this.#writes.splice(0));
    for (const { machine } of this.machines) machine?.tick();
  }

  deliver(): void {
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) next();
  }

  #send(from: string, to: string, bytes: Uint8Array, answered: (answer?: Uint8Array, reason?: string) => void): void {
    const question = KeyQuestion.decode(bytes);
    this.changeQuestion(from, to, question);
    this.#queue.push(() => {
      this.before(++this.messages);
      const answer = this.at(to).machine?.answer(from, KeyQuestion.encode(question).finish());
      if (answer === undefined) {
        answered(undefined, 'it is not connected');
        return;
      }
      const changed = KeyAnswer.decode(answer);
      this.change(to, from, changed);
      this.#queue.push(() => {
        this.before(++this.messages);
        answered(KeyAnswer.encode(changed).finish(), '');
      });
    });
  }

  #situation({ name, refusal, final }: Machine): Situation {
    const members = this.machines.map((each, at) => ({ name: each.name, identifier: at + 1 }));
    const { threshold, epoch } = this;
    if (!members.some((each) => each.name === name)) throw new Error(`no member ${name}`);
    return { cluster: 'c', epoch: { number: epoch, name: '' }, threshold, members, refusal, inUse: final };
  }

  /** Nobody may use a share before all members have theirs of the same key on disk. */
  #assertAllHave({ transcript }: GeneratedKey): void {
    for (const { name, held, final } of this.machines) {
      const has = [held, final].some((key) => key !== undefined && Buffer.from(transcript).equals(key.transcript));
      if (!has) throw new Error(`a share is used, and ${name} has none of that key`);
    }
  }
}

/** As it comes back from a disk: memory that is wiped does not change it. */
function copyOf({ share, ...key }: GeneratedKey): GeneratedKey {
  const { identifier, epoch } = share;
  return { ...key, share: frost.importShare({ identifier, epoch, bytes: share.exportBytes() }) };
}
