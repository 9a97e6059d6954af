/**
 * A schedule of disasters. The cluster signs and changes its members. Then all machines fail at once,
 * and only some come back. The operators recover it. It must sign again, and nothing twice.
 */

import type { KeyShareSet, Outcome } from '@quorumsign/core';
import { AnswersAgree } from '../checkers/answers-agree.js';
import { NoncesOnce } from '../checkers/nonces-once.js';
import { NothingImpossible } from '../checkers/nothing-impossible.js';
import { SignedOnce } from '../checkers/signed-once.js';
import { verifyFast } from '../fast-frost.js';
import type { Plan } from '../plan.js';
import { hrsLabel, readSignBytes } from '../read-sign-bytes.js';
import { type Recovered, Recovery } from '../recoveries.js';
import { alterBlock } from '../votes.js';
import { type Checker, type Report, Violation, type Watch, type WorldEvent } from '../world-events.js';
import { type Change, makeChange, withdraw } from './changes.js';
import { Estate, type Script } from './estate.js';
import { Vault } from './vault.js';

const EVENTS_MAX = 2_000_000;
const LOOK_MS = 40;
/** Several elections, and a request that is held until its deadline. */
const PATIENCE_MS = 15_000;
/** So many of the last signed votes are asked for again, with another block. */
const REPLAYED = 8;
const SIGNS_AGAIN = 'a recovered cluster signs';

export function runDisasters(plan: Plan, watch: Watch): Report {
  return new Disasters(plan, watch).run();
}

class Disasters {
  readonly #watch: Watch;
  readonly #once = new SignedOnce();
  readonly #checkers: readonly Checker[];
  readonly #counts = { signed: 0, denied: 0, shares: 0 };
  /** By HRS: the different messages that nodes have asked for. */
  readonly #asked = new Map<string, Set<string>>();
  readonly #estate: Estate;
  readonly #vault: Vault;
  #nowMs = 0;
  #violation: Report['violation'];
  #isDone = false;

  constructor(plan: Plan, watch: Watch) {
    this.#watch = watch;
    const verify = (chainId: string, message: Uint8Array, signature: Uint8Array) =>
      verifyFast(this.#estate.keys.get(chainId) ?? new Uint8Array(), message, signature);
    this.#checkers = [this.#once, new AnswersAgree(verify), new NoncesOnce(plan), new NothingImpossible()];
    this.#estate = new Estate(plan, (event) => this.#tell(event));
    this.#vault = new Vault(this.#estate);
  }

  run(): Report {
    const { queue } = this.#estate;
    const script = this.#script();
    const step = () =>
      this.#guard(() => {
        const next = script.next();
        if (next.done) this.#isDone = true;
        else queue.after(next.value, step);
      });
    step();
    let events = 0;
    for (; this.#violation === undefined && !this.#isDone; events++) {
      const next = queue.next(Number.POSITIVE_INFINITY);
      if (next === undefined || events >= EVENTS_MAX) throw new Error('the schedule comes to no end');
      this.#nowMs = queue.nowMs;
      next();
    }
    return { violation: this.#violation, events, simulatedMs: queue.nowMs, ...this.#counts };
  }

  #tell(event: WorldEvent): void {
    this.#watch(event, this.#nowMs);
    if (event.kind === 'answered' && event.outcome.kind !== 'gave-up') this.#counts[event.outcome.kind]++;
    if (event.kind === 'share-left') this.#counts.shares++;
    if (event.kind === 'asked') {
      const hrs = labelOf(event.message);
      this.#asked.set(hrs, (this.#asked.get(hrs) ?? new Set()).add(event.message.join()));
    }
    for (const checker of this.#checkers) this.#guard(() => checker.observe(event, this.#nowMs));
  }

  /** Keeps the first violation. */
  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      this.#violation ??= { rule: error.rule, text: error.message, atMs: this.#nowMs };
    }
  }

  *#script(): Script {
    const estate = this.#estate;
    const { random, plan } = estate;
    for (let left = plan.disasters ?? 0; left > 0; left--) {
      yield* this.#live();
      this.#strike();
      const recovered = yield* new Recovery({ estate, vault: this.#vault, signed: () => this.#once.signed }).run();
      const owed = this.#owedVote(recovered);
      for (const site of estate.at('here'))
        if (!recovered.plan.takers.includes(site.name) && random.chance(0.5)) estate.move(site, 'away');
      for (const site of estate.sites) estate.start(site);
      // They were counted, and may run.
      for (const site of estate.at('away')) site.isSnapshot = false;
      if (left > 1 && random.chance(0.3)) continue;
      yield* this.#prove(recovered, owed);
      if (left === 1) yield* this.#finish(recovered);
    }
  }

  /** The time until the next disaster. It often ends in the middle of a change. */
  *#live(): Script {
    const estate = this.#estate;
    const { random } = estate;
    let last: Change | undefined;
    yield random.between(0, 900);
    for (let changes = random.below(3); changes > 0 && (last?.isOver() ?? true); changes--) {
      this.#backUp();
      const shareSet = this.#latestShares();
      last = shareSet && makeChange(estate, shareSet, false);
      if (last === undefined) break;
      if (random.chance(0.3)) this.#isolate();
      if (random.chance(0.3)) {
        // The few milliseconds in which two epochs have shares.
        for (let waits = 0; waits < 100 && !last.isDealt(); waits++) yield 3;
        return this.#backUp();
      }
      yield random.between(0, changes > 1 ? 600 : 250);
      if (random.chance(0.15)) withdraw(last);
    }
    this.#backUp();
    if (random.chance(0.3)) this.#isolate();
    if (random.chance(0.6)) yield random.between(0, 600);
  }

  #backUp(): void {
    for (const site of this.#estate.at('here')) if (this.#estate.random.chance(0.6)) this.#vault.keep(site);
  }

  /** One cosigner misses what happens next. */
  #isolate(): void {
    const estate = this.#estate;
    const { name } = estate.random.pick(estate.at('here'));
    estate.say(`${name} is cut off`);
    for (const other of estate.at('here')) {
      estate.networks.here.cut(name, other.name);
      estate.networks.here.cut(other.name, name);
    }
  }

  #latestShares(): KeyShareSet | undefined {
    const all = this.#estate.at('here').flatMap(({ home, process }) => {
      const status = process?.epochs;
      return (status?.isJoining === false && home.shareSetOf(status.epoch)) || [];
    });
    const planned = [...this.#estate.epochs.keys()];
    return all.sort((a, b) => planned.indexOf(b.epoch.name) - planned.indexOf(a.epoch.name))[0];
  }

  #strike(): void {
    const estate = this.#estate;
    const { random } = estate;
    estate.say('disaster');
    estate.halt(random.chance(estate.isHalted ? 0.8 : 0.35));
    const [survives, isFound] = [random.pick([0.2, 0.5, 0.8]), random.pick([0.5, 0.9])];
    const before = estate.at('away');
    // The newest machines may stand in another data centre.
    const far = random.chance(0.3) ? estate.at('here').slice(-2 - random.below(2)) : [];
    for (const site of estate.at('here')) {
      estate.stop(site, 'without power');
      if (far.includes(site) && !site.isSnapshot) estate.move(site, 'away');
      else if (!random.chance(survives))
        estate.move(site, site.isSnapshot || random.chance(0.4) ? 'destroyed' : 'away');
    }
    estate.networks.here.heal();
    for (const name of new Set(estate.sites.map((site) => site.name))) {
      if (estate.here(name) !== undefined || !random.chance(far.some((site) => site.name === name) ? 0.3 : isFound))
        continue;
      const old = before.find((site) => site.name === name);
      if (old !== undefined && random.chance(0.3)) estate.move(old, 'here');
      else this.#vault.restore(name);
    }
  }

  /** The last vote of a halted height, if a survivor has its signature, and no node has asked for another one there. */
  #owedVote({ plan, hasLiar }: Recovered): Uint8Array | undefined {
    const [chain] = plan.chains;
    const last = this.#once.signed.findLast((message) => readSignBytes(message)?.chainId === chain?.chainId);
    if (hasLiar || chain === undefined || last === undefined || readSignBytes(last)?.height !== chain.height + 1n)
      return undefined;
    const kept = this.#estate.at('here').flatMap((site) => site.signaturesOf(chain.chainId));
    const isKept = kept.some(({ signBytes }) => signBytes.join() === last.join());
    return isKept && this.#asked.get(labelOf(last))?.size === 1 ? last : undefined;
  }

  *#prove({ plan }: Recovered, owed: Uint8Array | undefined): Script {
    const estate = this.#estate;
    const processes = plan.takers.flatMap((name) => estate.here(name)?.process ?? []);
    const ask = (message: Uint8Array, answered: (outcome: Outcome) => void) => {
      const process = estate.random.pick(processes);
      const asked = { node: 'replay', cosigner: process.name, message, extension: undefined };
      estate.tell({ kind: 'asked', ...asked });
      process.sign(message, undefined, (outcome) => {
        estate.tell({ kind: 'answered', ...asked, outcome });
        answered(outcome);
      });
    };
    if (owed !== undefined) {
      estate.say('a vote of the halted height is asked for again');
      const outcomes: Outcome[] = [];
      ask(owed, (outcome) => outcomes.push(outcome));
      yield* this.#until(() => outcomes.length > 0, SIGNS_AGAIN, 'a known vote gets no answer');
      if (outcomes[0]?.kind !== 'signed') throw new Violation('a known vote is served again', `not ${labelOf(owed)}`);
    }
    // These wait for the first leader, and come before the nodes' requests for new heights.
    for (const message of this.#once.signed.slice(-REPLAYED)) ask(alterBlock(message), () => {});
    if (estate.isHalted) yield estate.random.between(300, 900);
    estate.halt(false);
    yield* this.#signsAll({ plan });
  }

  /** The operators replace those that are gone, or refresh the shares. */
  *#finish({ plan }: Recovered): Script {
    const estate = this.#estate;
    const shareSet = estate.here(plan.takers[0] ?? '')?.home.shareSetOf(plan.epoch);
    for (const site of estate.at('here')) if (!plan.takers.includes(site.name)) estate.move(site, 'away');
    const change = shareSet && makeChange(estate, shareSet, true);
    yield* this.#until(
      () => change?.isOver() === true,
      'a recovered cluster changes its members',
      'the change comes to no end',
    );
    yield* this.#signsAll({ plan });
  }

  *#signsAll({ plan }: Pick<Recovered, 'plan'>): Script {
    const { height } = this.#estate;
    const hasSigned = (chainId: string) =>
      this.#once.signed.slice(-32).some((message) => {
        const read = readSignBytes(message);
        return read?.chainId === chainId && read.height > height;
      });
    yield* this.#until(
      () => plan.chains.every(({ chainId }) => hasSigned(chainId)),
      SIGNS_AGAIN,
      `nothing above ${height}`,
    );
  }

  *#until(holds: () => boolean, rule: string, text: string): Script {
    for (let waitedMs = 0; !holds(); waitedMs += LOOK_MS) {
      if (waitedMs >= PATIENCE_MS) throw new Violation(rule, text);
      yield LOOK_MS;
    }
  }
}

function labelOf(message: Uint8Array): string {
  const read = readSignBytes(message);
  return read === undefined ? '' : hrsLabel(read);
}
