/**
 * A cosigner's part in the generation of keys that nobody ever has whole. It is a state machine:
 * the caller brings questions, answers and ticks, and provides the network and the disk through
 * `KeyGenerationDeps`.
 *
 * The cosigner where the operator typed the command first asks all members whether they have a
 * share for the chain, and for random bytes. Then it tells all to begin. From then on it is a
 * member like any other (`run.ts`). It only waits for the end.
 *
 * A member takes part in one run at a time. Before it says that it is ready for another one, it has
 * given up the one before. It never gives up a share that it uses.
 */

import { isProblem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import type { KeyAnswer, KeyBegin, KeyReady } from '../gen/cosigner/key-generation.js';
import { decodeAnswer, decodeQuestion, encodeAnswer, encodeQuestion } from './messages.js';
import { decide } from './preparation.js';
import { KeyRun } from './run.js';
import { byIdentifier, NONCE_BYTES, planRun } from './run-plan.js';
import type { GeneratedKey, KeyGenerationDeps, KeyOutcome, Situation } from './types.js';

export class KeyGeneration {
  readonly #deps: KeyGenerationDeps;
  /** The shares that are on disk but not in use yet, by chain id. */
  readonly #held = new Map<string, GeneratedKey>();
  #prepared: { readonly chainId: string; readonly nonce: Uint8Array } | undefined;
  #run: KeyRun | undefined;

  constructor(deps: KeyGenerationDeps, held: readonly GeneratedKey[]) {
    this.#deps = deps;
    for (const key of held) this.#held.set(key.chainId, key);
  }

  /** Whether ticks are needed. */
  get isRunning(): boolean {
    return this.#run?.isRunning === true;
  }

  /** Call every `TICK_MS`. */
  tick(): void {
    this.#run?.tick();
  }

  /**
   * Starts a key generation for an operator. All members must be reachable.
   *
   * @param done - called once, within a minute: with the key if all members use their shares of it
   */
  generate(chainId: string, done: (outcome: KeyOutcome) => void): void {
    const own = this.#prepare(chainId);
    if ('problem' in own) {
      done(own);
      return;
    }
    const members = byIdentifier(this.#deps.situation(chainId).members);
    if (members.length === 1) {
      done({ problem: 'this cosigner is alone; it can make a key by itself: quorumsign keys generate --out DIR' });
      return;
    }
    const ready = new Map([[this.#deps.name, own]]);
    const problems: string[] = [];
    const question = encodeQuestion({ prepare: { chainId } });
    for (const { name } of members) {
      if (name === this.#deps.name) continue;
      this.#deps.ask(name, question, (answer, reason) => {
        const { problem, ready: said }: Partial<KeyAnswer> = answer === undefined ? {} : decodeAnswer(answer);
        if (said !== undefined) ready.set(name, said);
        else problems.push(`${name}: ${problem || reason || 'it did not answer'}`);
        if (ready.size + problems.length < members.length) return;
        if (problems.length > 0)
          done({ problem: `all ${members.length} cosigners must take part; ${problems.join('; ')}` });
        else this.#beginAll(chainId, ready, done);
      });
    }
  }

  /** Answers a question of another cosigner, which may lie. */
  answer(peer: string, question: Uint8Array): Uint8Array {
    try {
      const { prepare, begin, look } = decodeQuestion(question);
      if (prepare !== undefined) return encodeAnswer(this.#answerPrepare(peer, prepare.chainId));
      if (begin !== undefined) {
        const problem = this.#begin(begin, () => {});
        return encodeAnswer(problem === undefined ? {} : { problem });
      }
      const isKnown = look !== undefined && this.#run !== undefined && equalBytes(look.context, this.#run.plan.context);
      return encodeAnswer(isKnown ? (this.#run?.answer(peer) ?? {}) : {});
    } catch (error) {
      if (!isProblem(error, 'peer-input')) throw error;
      return encodeAnswer({ problem: error.message });
    }
  }

  #answerPrepare(peer: string, chainId: string): Partial<KeyAnswer> {
    if (!this.#deps.situation(chainId).members.some(({ name }) => name === peer))
      return { problem: `${peer} is not a member of this epoch` };
    const ready = this.#prepare(chainId);
    return 'problem' in ready ? ready : { ready };
  }

  /** Makes this member ready for a run. It has no part in an earlier one any more. */
  #prepare(chainId: string): KeyReady | { readonly problem: string } {
    const situation = this.#deps.situation(chainId);
    if (situation.refusal !== undefined) return { problem: situation.refusal };
    if (this.#run?.isOver === false)
      return {
        problem: `a key for ${this.#run.plan.chainId} is being made at this moment; try again in half a minute`,
      };
    this.#run?.end('another run has begun');
    const nonce = this.#deps.randomBytes(NONCE_BYTES);
    this.#prepared = { chainId, nonce };
    const key = situation.inUse ?? this.#heldNow(chainId, situation);
    return { nonce, transcript: key?.transcript ?? new Uint8Array(), isFinal: situation.inUse !== undefined };
  }

  /** Returns the held share of a chain, unless it belongs to another epoch. */
  #heldNow(chainId: string, { epoch }: Situation): GeneratedKey | undefined {
    const held = this.#held.get(chainId);
    return held?.group.epoch === epoch.number ? held : undefined;
  }

  #beginAll(chainId: string, ready: ReadonlyMap<string, KeyReady>, done: (outcome: KeyOutcome) => void): void {
    const decision = decide(chainId, ready);
    if (decision.kind === 'refused') {
      done(decision);
      return;
    }
    const members = byIdentifier(this.#deps.situation(chainId).members);
    const nonces = members.map(({ name }) => ready.get(name)?.nonce ?? new Uint8Array());
    const begin = { chainId, nonces, finishes: decision.kind === 'finishes' };
    const problem = this.#begin(begin, done);
    if (problem !== undefined) {
      done({ problem });
      return;
    }
    const run = this.#run;
    const question = encodeQuestion({ begin });
    for (const { name } of members)
      if (name !== this.#deps.name)
        this.#deps.ask(name, question, (answer, reason) => {
          // A member that reports no problem has begun. The run asks for its contribution later.
          const said = answer === undefined ? reason : decodeAnswer(answer).problem;
          if (said !== '') run?.end(`${name} did not begin: ${said}`);
        });
  }

  /** Begins this member's run. @returns the reason if this member refuses, else undefined */
  #begin({ chainId, nonces, finishes }: KeyBegin, done: (outcome: KeyOutcome) => void): string | undefined {
    const prepared = this.#prepared;
    const situation = this.#deps.situation(chainId);
    const { refusal, members, inUse } = situation;
    if (refusal !== undefined) return refusal;
    const at = byIdentifier(members).findIndex(({ name }) => name === this.#deps.name);
    const own = nonces[at] ?? new Uint8Array();
    // Another run cannot have the same context, because these bytes are used once.
    if (prepared?.chainId !== chainId || !equalBytes(own, prepared.nonce) || nonces.length !== members.length)
      return 'somebody else has begun to generate this key too; try again';
    const key = inUse ?? (finishes ? this.#heldNow(chainId, situation) : undefined);
    if (finishes && key === undefined) return `it has no share for ${chainId} to finish with`;
    if (!finishes && inUse !== undefined) return `it uses a key for ${chainId}, and makes no other`;
    this.#prepared = undefined;
    const plan = planRun(situation, { chainId, nonces, finishes }, (bytes) => this.#deps.sha512(bytes));
    const ended = (outcome: KeyOutcome) => {
      this.#deps.ended(chainId, outcome);
      done(outcome);
    };
    this.#run = new KeyRun(
      { plan, key, isInUse: inUse !== undefined, ended },
      {
        ...this.#deps,
        hold: (made, written) => this.#hold(made, written),
        useHeld: (used) => this.#use(chainId, used),
      },
    );
    this.#run.tick();
    return undefined;
  }

  #hold(key: GeneratedKey, written: (problem: string | undefined) => void): void {
    this.#deps.hold(key, (problem) => {
      if (problem === undefined) {
        this.#held.get(key.chainId)?.share.destroy();
        this.#held.set(key.chainId, key);
      } else key.share.destroy();
      written(problem);
    });
  }

  #use(chainId: string, used: (problem: string | undefined) => void): void {
    const key = this.#held.get(chainId);
    if (key === undefined) throw new Error(`impossible: no share of ${chainId} is held`);
    this.#deps.use(key, (problem) => {
      if (problem === undefined) this.#held.delete(chainId);
      used(problem);
    });
  }
}
