/**
 * One member's part in one run of a key generation. The steps:
 *
 * 1. The members ask each other for their contributions, again and again.
 * 2. A member that has all of them makes its share, puts it on its disk, and only then tells the
 *    others the transcript: the hash of all members' commitments and proofs.
 * 3. A member uses its share once all others have reported the same transcript as its own. So all
 *    members have their shares of this key on disk before anybody uses one.
 *
 * Anything else ends the run. A share on disk then stays there, not in use. The next run finishes
 * with it, or replaces it.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { KeyAnswer, KeyProgress } from '../gen/cosigner/key-generation.js';
import { isFrostErrorByPeer } from '../signing/errors.js';
import { Contributions } from './contributions.js';
import { decodeAnswer, encodeQuestion } from './messages.js';
import type { RunPlan } from './run-plan.js';
import type { GeneratedKey, KeyGenerationDeps, KeyOutcome, Member } from './types.js';

/** The time between two ticks. At each tick a member asks the others for their progress. */
export const TICK_MS = 500;
/** A run fails after this many ticks. A normal run takes about two seconds. */
export const RUN_TICKS_MAX = 60;
/**
 * A run fails when a member gives no answer, or does not know the run, this many times in a row.
 */
export const FAILURES_MAX = 6;

type Step = 'contributes' | 'writes' | 'holds' | 'finishes' | 'uses';

export interface RunOptions {
  readonly plan: RunPlan;
  /** The share of an earlier run, if this one finishes it. */
  readonly key: Pick<GeneratedKey, 'group' | 'transcript'> | undefined;
  readonly isInUse: boolean;
  /** The run calls this once: when all members use their shares, or at the first problem. */
  readonly ended: (outcome: KeyOutcome) => void;
}

export interface RunDeps extends KeyGenerationDeps {
  /** Uses the share that this member holds. */
  useHeld(done: (problem: string | undefined) => void): void;
}

export class KeyRun {
  readonly plan: RunPlan;
  readonly #deps: RunDeps;
  readonly #ended: RunOptions['ended'];
  readonly #others: readonly Member[];
  readonly #contributions: Contributions | undefined;
  /** The public data of this member's share. It is set once the share is on disk. */
  #key: RunOptions['key'];
  #step: Step;
  #problem: string | undefined;
  #hasEnded = false;
  #ticks = 0;
  /** The transcripts that the other members have reported, by name. */
  readonly #transcripts = new Map<string, Uint8Array>();
  /** The names of the other members that already use their shares. */
  readonly #using = new Set<string>();
  readonly #asked = new Set<string>();
  readonly #failures = new Map<string, number>();

  constructor({ plan, key, isInUse, ended }: RunOptions, deps: RunDeps) {
    this.plan = plan;
    this.#deps = deps;
    this.#key = key;
    this.#ended = ended;
    this.#others = plan.members.filter(({ name }) => name !== deps.name);
    const own = plan.members.find(({ name }) => name === deps.name)?.identifier ?? 0;
    this.#contributions = key === undefined ? new Contributions(plan, own, deps) : undefined;
    this.#step = isInUse ? 'uses' : key === undefined ? 'contributes' : 'holds';
  }

  /** This member has nothing more to do in this run. Another one may begin. */
  get isOver(): boolean {
    if (this.#step === 'writes' || this.#step === 'finishes') return false;
    return this.#step === 'uses' || this.#problem !== undefined;
  }

  /**
   * Whether the run still needs ticks. A member that uses its share still waits until all others
   * use theirs.
   */
  get isRunning(): boolean {
    return !this.#hasEnded;
  }

  /** Call every {@link TICK_MS}. */
  tick(): void {
    if (this.#hasEnded) return;
    this.#ticks++;
    if (this.#ticks <= RUN_TICKS_MAX) {
      this.#look();
      return;
    }
    const names = this.#awaited()
      .map(({ name }) => name)
      .join(', ');
    this.end(`not done after ${(RUN_TICKS_MAX * TICK_MS) / 1000} s; look at the log of ${names}`);
  }

  /** The members that hold up the earliest step. The others may only be waiting for them. */
  #awaited(): readonly Member[] {
    const steps = [
      this.#others.filter(({ identifier }) => this.#contributions?.has(identifier) === false),
      this.#others.filter(({ name }) => !this.#transcripts.has(name)),
      this.#others.filter(({ name }) => !this.#using.has(name)),
    ];
    return steps.find((late) => late.length > 0) ?? [];
  }

  /** Reports this member's progress to another member. */
  answer(name: string): Partial<KeyAnswer> {
    const member = this.#others.find((each) => each.name === name);
    if (member === undefined) return { problem: `${name} is not a member of this epoch` };
    if (this.#problem !== undefined && this.#step !== 'uses') return { problem: this.#problem };
    return {
      progress: {
        // This member wipes its contribution when its run ends, so it cannot send it afterwards.
        contribution: this.#hasEnded ? undefined : this.#contributions?.for(member.identifier),
        transcript: this.#key?.transcript ?? new Uint8Array(),
        isFinal: this.#step === 'uses',
      },
    };
  }

  /** Ends this member's part, unless all use their shares already. */
  end(problem: string): void {
    if (this.#hasEnded) return;
    this.#problem = problem;
    this.#finish({ problem });
  }

  #finish(outcome: KeyOutcome): void {
    this.#hasEnded = true;
    this.#contributions?.wipe();
    this.#ended(outcome);
  }

  /** Asks the others how far they are. */
  #look(): void {
    const question = encodeQuestion({ look: { context: this.plan.context } });
    for (const { name } of this.#others) {
      if (this.#asked.has(name) || this.#using.has(name)) continue;
      this.#asked.add(name);
      this.#deps.ask(name, question, (answer, reason) => {
        this.#asked.delete(name);
        if (!this.#hasEnded) this.#hear(name, answer, reason);
      });
    }
  }

  /** Handles another member's answer, or the lack of one. */
  #hear(name: string, answer: Uint8Array | undefined, reason: string): void {
    const { problem, progress } = answer === undefined ? { problem: '', progress: undefined } : decodeAnswer(answer);
    if (problem !== '') this.end(`${name} says: ${problem}`);
    else if (progress === undefined)
      // The member may not know of the run yet, or it has restarted and forgotten the run.
      this.#missed(name, answer === undefined ? reason : 'it takes no part; was it started again?');
    else {
      this.#failures.delete(name);
      this.#take(name, progress);
      this.#compare();
    }
  }

  #missed(name: string, why: string): void {
    const failures = (this.#failures.get(name) ?? 0) + 1;
    this.#failures.set(name, failures);
    if (failures >= FAILURES_MAX) this.end(`${name}: ${why}`);
  }

  #take(name: string, { contribution, transcript, isFinal }: KeyProgress): void {
    if (transcript.length > 0) this.#transcripts.set(name, transcript);
    if (isFinal && transcript.length > 0) this.#using.add(name);
    if (contribution === undefined || this.#contributions === undefined || this.#step !== 'contributes') return;
    const identifier = this.#others.find((each) => each.name === name)?.identifier ?? 0;
    try {
      this.#contributions.take(identifier, contribution);
      if (this.#contributions.isComplete) this.#make(this.#contributions);
    } catch (error) {
      if (!isFrostErrorByPeer(error)) throw error;
      this.end(`${name} is compromised, or its disk or memory is damaged: ${error.message}`);
    }
  }

  /**
   * Makes the share from all contributions. This member reports the transcript only when the share
   * is on disk.
   */
  #make(contributions: Contributions): void {
    const key = contributions.combine((bytes) => this.#deps.sha256(bytes));
    this.#step = 'writes';
    this.#deps.hold(key, (problem) => {
      this.#step = problem === undefined ? 'holds' : 'contributes';
      if (problem === undefined) this.#key = key;
      else this.end(`${this.#deps.name} cannot write its share: ${problem}`);
      this.#goOn();
    });
  }

  /** Uses the share if all other members have reported the same transcript as this member's. */
  #compare(): void {
    const own = this.#key;
    if (this.#hasEnded || own === undefined || this.#step === 'finishes') return;
    const differing = [...this.#transcripts]
      .filter(([, reported]) => !equalBytes(reported, own.transcript))
      .map(([name]) => name);
    if (differing.length > 0)
      this.end(
        `${this.#deps.name} and ${differing.join(', ')} were told different things: a cosigner is faulty or compromised, perhaps one of these`,
      );
    else if (this.#transcripts.size === this.#others.length && this.#step === 'holds') this.#use();
    else if (this.#using.size === this.#others.length && this.#step === 'uses')
      this.#finish({ publicKey: own.group.groupKey });
  }

  #use(): void {
    this.#step = 'finishes';
    this.#deps.useHeld((problem) => {
      this.#step = problem === undefined ? 'uses' : 'holds';
      if (problem !== undefined) this.end(`${this.#deps.name} cannot use its share yet: ${problem}`);
      this.#goOn();
    });
  }

  /**
   * Continues after a disk write without waiting for a tick. The others may have made progress
   * meanwhile.
   */
  #goOn(): void {
    this.#compare();
    if (!this.#hasEnded) this.#look();
  }
}
