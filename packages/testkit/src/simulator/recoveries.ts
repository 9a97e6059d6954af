/**
 * The operators recover a cluster through the real planner. They answer truthfully, destroy the
 * disks that it names, and begin again whenever a machine dies on the way. Any other refusal is a
 * dead end.
 */

import {
  approveRecovery,
  decodeKnowledge,
  encodeKnowledge,
  type HomeKnowledge,
  knowledgeOf,
  planRecovery,
  type RecoveryAnswers,
  type RecoveryInput,
  type RecoveryPlan,
  type RecoveryRefusal,
  recoveredRecords,
} from '@quorumsign/core';
import type { Estate, Script } from './disasters/estate.js';
import { drawLiar, type RecoveryLiar } from './disasters/lies.js';
import { assertNoOtherEpoch } from './disasters/no-other-epoch.js';
import type { Site } from './disasters/site.js';
import { destroyUnknownEpochs, homesKnowAll, mustBeNamed, otherDisks } from './disasters/truth.js';
import type { Vault } from './disasters/vault.js';
import { readSignBytes } from './read-sign-bytes.js';
import { Violation } from './world-events.js';

const DEAD_END = 'a truthful operator gets a signing cluster';
/** So many runs may go wrong. The next one has no bad luck. */
const UNLUCKY_RUNS = 3;
/** Each refusal costs a disk, or brings backups. */
const REFUSALS_MAX = 40;

export interface RecoverySurroundings {
  readonly estate: Estate;
  readonly vault: Vault;
  /** The messages that the validator has signed. */
  signed(): readonly Uint8Array[];
}

export interface Recovered {
  readonly plan: RecoveryPlan;
  readonly hasLiar: boolean;
}

export class Recovery {
  readonly #world: RecoverySurroundings;
  readonly #estate: Estate;
  readonly #liar: RecoveryLiar | undefined;
  #olderShares = false;

  constructor(world: RecoverySurroundings) {
    this.#world = world;
    this.#estate = world.estate;
    this.#liar = drawLiar(world.estate, world.estate.random);
  }

  /** Ends when every new store is written. Nothing is started then. */
  *run(): Script<Recovered> {
    const estate = this.#estate;
    for (let run = 0; run <= UNLUCKY_RUNS; run++) {
      for (const site of estate.at('here')) estate.stop(site);
      if (!estate.isHalted) yield 2 * estate.plan.blockMs;
      const { input, plan } = this.#meet();
      destroyUnknownEpochs(estate, this.#honest, plan.from);
      estate.epochs.set(plan.epoch.name, plan);
      estate.say(
        `epoch ${plan.epoch.number}-${plan.epoch.name} is planned from ${plan.from.number}-${plan.from.name} for ${plan.takers.join(', ')}, above ${plan.chains[0]?.height}`,
      );
      if (!(yield* this.#write(input, plan, run < UNLUCKY_RUNS))) continue;
      assertNoOtherEpoch(estate, plan.epoch, this.#liar?.site.name);
      return { plan, hasLiar: this.#liar !== undefined };
    }
    throw new Violation(DEAD_END, 'a machine does not approve the plan');
  }

  get #honest(): Site[] {
    return this.#estate.at('here').filter((site) => site !== this.#liar?.site);
  }

  #knowledgeOf(site: Site): HomeKnowledge {
    const known = knowledgeOf(site.contents(), this.#estate.deps);
    return site === this.#liar?.site ? this.#liar.lie(known) : known;
  }

  /** The homes pool what they know, until there is a plan. */
  #meet(): { readonly input: RecoveryInput; readonly plan: RecoveryPlan } {
    const estate = this.#estate;
    const { random } = estate;
    let isStale = random.chance(0.2);
    for (let refusals = 0; refusals < REFUSALS_MAX; refusals++) {
      if (estate.at('here').length === 0) this.#world.vault.supply();
      const sites = random.some(estate.at('here'), estate.sites.length);
      const homes = sites.map((site) => decodeKnowledge(encodeKnowledge(this.#knowledgeOf(site))));
      const copies = sites.filter((site) => mustBeNamed(estate, site, this.#honest)).map(({ name }) => name);
      const answers = {
        heights: new Map<string, bigint>(),
        lost: [],
        destroyed: [],
        restored: [],
        copies,
        olderShares: this.#olderShares,
      };
      const answered = this.#answer({ homes, answers, nonce: `${random.next()}` }, isStale);
      if (!('kind' in answered)) return answered;
      estate.say(`the planner refuses: ${answered.kind}`);
      if (answered.kind === 'height-too-low' && isStale) isStale = false;
      else this.#remedy(answered);
    }
    throw new Violation(DEAD_END, `the planner has refused ${REFUSALS_MAX} times`);
  }

  /** Answers one question at a time, as the command asks. */
  #answer(given: RecoveryInput, isStale: boolean): { input: RecoveryInput; plan: RecoveryPlan } | RecoveryRefusal {
    let input = given;
    for (let left = this.#estate.epochs.size * 8 + 8; left > 0; left--) {
      const outcome = planRecovery(input, this.#estate.deps);
      if (outcome.kind === 'plan') return { input, plan: outcome.plan };
      if (outcome.kind === 'refused') return outcome.refusal;
      const question = this.#estate.random.pick(outcome.questions);
      const { heights, lost, destroyed } = input.answers;
      let more: Partial<RecoveryAnswers>;
      if (question.kind === 'height')
        more = { heights: new Map([...heights, [question.chainId, this.#height(question.chainId, isStale)]]) };
      else if (otherDisks(this.#estate, question.cosigner, question.takesPart).length > 0)
        more = { lost: [...lost, question.cosigner] };
      else more = { destroyed: [...destroyed, question.cosigner] };
      input = { ...input, answers: { ...input.answers, ...more } };
    }
    throw new Violation(DEAD_END, 'the questions come to no end');
  }

  /** @param isStale - it comes from a node that is behind, if an honest home can show that */
  #height(chainId: string, isStale: boolean): bigint {
    const { height, isHalted } = this.#estate;
    const heightOf = (message: Uint8Array) =>
      (readSignBytes(message)?.chainId === chainId ? readSignBytes(message)?.height : 0n) ?? 0n;
    const shown = this.#honest.flatMap((site) =>
      site.signaturesOf(chainId).map(({ signBytes }) => heightOf(signBytes)),
    );
    const proven = shown.findLast((each) => each > 2n);
    if (isStale && proven !== undefined) return proven - 2n;
    if (!isHalted) return height - 1n;
    const there = this.#world.signed().filter((message) => heightOf(message) === height);
    return homesKnowAll(chainId, there, this.#honest) ? height - 1n : height;
  }

  #remedy(refusal: RecoveryRefusal): void {
    if (refusal.kind === 'later-epoch') {
      // The operator rules out every epoch that the homes do not know.
      this.#olderShares = true;
      return;
    }
    if (refusal.kind === 'quorum-outside') {
      this.#destroyOneOf(refusal);
      return;
    }
    const isShort = refusal.kind === 'too-few-shares' || refusal.kind === 'no-shares';
    if (!isShort || this.#haveEnoughShares()) throw new Violation(DEAD_END, `the planner refuses with ${refusal.kind}`);
    this.#world.vault.supply();
  }

  #destroyOneOf({ outside, takers }: Extract<RecoveryRefusal, { kind: 'quorum-outside' }>): void {
    const estate = this.#estate;
    const exists = (name: string) => otherDisks(estate, name, takers.includes(name)).length > 0;
    const left = outside.filter(exists);
    if (left.length === 0) throw new Violation(DEAD_END, `the planner wants disks destroyed that do not exist`);
    const name = estate.random.pick(left);
    if (!takers.includes(name)) estate.here(name)?.retireStore();
    for (const each of estate.at('away')) if (each.name === name) estate.move(each, 'destroyed');
  }

  #haveEnoughShares(): boolean {
    const sites = this.#estate.at('here');
    return [...this.#estate.epochs.values()].some(
      ({ epoch, threshold }) => sites.filter(({ home }) => home.shareSetOf(epoch) !== undefined).length >= threshold,
    );
  }

  /** Each machine approves and writes. @returns whether all have */
  *#write(input: RecoveryInput, { takers, epoch }: RecoveryPlan, isUnlucky: boolean): Script<boolean> {
    const estate = this.#estate;
    const { random } = estate;
    const strikes = (chance: number) => isUnlucky && random.chance(chance);
    if (strikes(0.7)) for (const site of estate.at('away')) estate.start(site);
    for (const site of random.some(takers, takers.length).flatMap((name) => estate.here(name) ?? [])) {
      yield random.between(0, 30);
      if (strikes(0.05)) yield* this.#restartByMistake();
      const outcome = approveRecovery(this.#knowledgeOf(site), input, estate.deps);
      if (outcome.kind !== 'plan') return false;
      const own = recoveredRecords(outcome.plan, site.name);
      if (own === undefined || outcome.plan.epoch.name !== epoch.name)
        throw new Violation('all machines compute one plan', `${site.label} does not`);
      const steps = [
        () => site.copyShares(own.shares),
        () => site.retireStore(),
        () => {
          site.disk = estate.newDisk(site.label, own.records);
        },
      ];
      const killedAfter = strikes(0.1) ? random.below(steps.length + 1) : undefined;
      for (const step of steps.slice(0, killedAfter)) step();
      if (killedAfter === undefined) continue;
      estate.say(`${site.label} is killed after ${killedAfter} steps of its recovery`);
      if (random.chance(0.5)) yield* this.#restartByMistake();
      if (random.chance(0.4)) this.#lose(random.pick(estate.at('here')));
      return false;
    }
    return true;
  }

  /** A service manager starts the cosigners with the stores that they have now. */
  *#restartByMistake(): Script {
    const estate = this.#estate;
    estate.say('the cosigners are started by mistake');
    for (const site of estate.at('here')) if (!site.isSnapshot) estate.start(site);
    yield estate.random.between(100, 900);
    for (const site of estate.at('here')) estate.stop(site);
  }

  #lose(site: Site): void {
    const estate = this.#estate;
    estate.move(site, site.isSnapshot || estate.random.chance(0.3) ? 'destroyed' : 'away');
    if (estate.random.chance(0.7)) this.#world.vault.restore(site.name);
  }
}
