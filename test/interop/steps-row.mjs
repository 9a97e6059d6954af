// Something goes wrong at each step of a change of epoch, while two chains of real nodes go on.
// `stepped-build.mjs` says what a step is. The change is made again and again, until it has no step
// left that was not tried.

import { deepEqual, equal } from 'node:assert/strict';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { NODE_FLAGS } from '../support/cluster.mjs';
import { admin, proposeChange, sharesOf } from '../support/members.mjs';
import { onTwoChains } from './two-chains.mjs';

const BUILD = fileURLToPath(new URL('stepped-build.mjs', import.meta.url));
/** The steps differ a little from one change to the next. So many in a row must bring no new one. */
const WITHOUT_NEWS = 2;
/** Kinds of steps that every cosigner has, and that only members of the next epoch have. */
const OF_ALL = ['frame with state', 'frame with closings', 'before batch', 'after batch', 'file rm'];
const OF_MEMBERS = ['frame with deal', 'file link', 'file rename'];
const CHANGES_MAX = 200;
const POLL_MS = 10;
const HEIGHTS_MS_MAX = 60_000;

/** `who` is killed, and stays dead for a whole height of each chain. Then it is started again. */
export const killed = (who) => (row) =>
  atEachStep(row, who, async (trial) => {
    if (!(await trial.strike({ kills: [], withdraws: false }))) return;
    await trial.untilDead(trial.victim);
    await trial.heights(2);
    await trial.startAgain(trial.victim);
  });

/** All cosigners are killed at once, and started again. Nobody can sign between the two. */
export const allKilled = (row) =>
  atEachStep(row, 'alpha', async (trial) => {
    const { cluster, periods, victim } = trial;
    const kills = cluster.names.filter((name) => name !== victim).map((name) => cluster.processes.get(name).pid);
    periods.excuse();
    if (!(await trial.strike({ kills, withdraws: false }))) return;
    await trial.untilDead(...cluster.names);
    await trial.startAgain(...cluster.names);
    await trial.untilOver();
    await trial.heights(2);
    await periods.begin(`after ${trial.step}`, 0);
    await trial.heights(1);
  });

/** One cosigner withdraws at the step, and the others a moment later. Then another change follows. */
export async function withdrawn(row) {
  const ends = new Set();
  const outcome = await atEachStep(row, 'alpha', async (trial) => {
    if (!(await trial.strike({ kills: [], withdraws: true }))) return;
    const { cluster, periods } = trial;
    // It is refused where the old epoch ends already.
    await Promise.allSettled(cluster.names.map((name) => admin(cluster, name, 'withdraw')));
    await trial.heights(1);
    const { epoch } = await admin(cluster, 'alpha', 'show');
    const end = epoch === trial.proposed.epoch ? 'too late' : 'given up';
    trial.notes.push(end);
    ends.add(end);
    await periods.begin(`the change after ${trial.step}`);
    await trial.propose();
    await trial.apply(cluster.names);
  });
  deepEqual([...ends].sort(), ['given up', 'too late']);
  return outcome;
}

/** @param who - a name in a refresh; `newcomer` or `leaver` while the third cosigner is replaced */
function atEachStep(row, who, mishap) {
  const prepare = (cluster) => {
    for (const name of cluster.names) useBuild(cluster, name);
  };
  return onTwoChains({ ...row, prepare }, async (chains) => {
    const done = [];
    for (let changes = 1, quiet = 0; quiet < WITHOUT_NEWS; changes++) {
      if (changes > CHANGES_MAX) throw new Error(`expected at most ${CHANGES_MAX} steps, found ${done.join(', ')}`);
      const trial = new Trial(chains, who, done);
      await chains.periods.begin(`change ${changes}`);
      await trial.propose();
      await mishap(trial);
      await trial.untilOver();
      console.log(`   change ${changes}: ${[trial.step ?? 'no new step', ...trial.notes].join(', ')}`);
      quiet = trial.step === undefined ? quiet + 1 : 0;
      if (trial.step !== undefined) done.push(trial.step);
    }
    const kinds = done.map((step) => step.replace(/ \d+$/, ''));
    const counts = [...new Set(kinds)].map((kind) => `${kinds.filter((each) => each === kind).length} × ${kind}`);
    console.log(`   ${done.length} steps: ${counts.join(', ')}`);
    const lacking = [...OF_ALL, ...(who === 'leaver' ? [] : OF_MEMBERS)].filter((kind) => !kinds.includes(kind));
    return chains.periods.outcome(lacking.map((kind) => `expected a step "${kind}", found none`));
  });
}

function useBuild(cluster, name) {
  cluster.programs.set(name, [process.execPath, ...NODE_FLAGS, BUILD, join(cluster.directory, `${name}.order`)]);
}

/** One change, with one mishap. */
class Trial {
  /** @type {string | undefined} The step at which the mishap came. */
  step;
  notes = [];
  #who;
  #done;
  #nets;
  #newcomer;
  #leaver;
  #confirmed = new Set();

  constructor({ cluster, nets, periods }, who, done) {
    this.cluster = cluster;
    this.periods = periods;
    this.#nets = nets;
    this.#who = who;
    this.#done = done;
  }

  async propose() {
    const { cluster } = this;
    this.#confirmed.clear();
    if (cluster.names.includes(this.#who)) {
      this.victim = this.#who;
      this.proposed = await admin(cluster, 'alpha', 'change');
      this.proposed.epoch = (await admin(cluster, 'alpha', 'show')).epoch + 1;
      return;
    }
    this.#leaver = cluster.names.at(-1);
    this.#newcomer = `new-${(await admin(cluster, 'alpha', 'show')).epoch}`;
    this.victim = this.#who === 'leaver' ? this.#leaver : this.#newcomer;
    this.proposed = await proposeChange(cluster, { flags: ['--remove', this.#leaver], added: [this.#newcomer] });
    useBuild(cluster, this.#newcomer);
  }

  /** Gives the order, and makes the change. @returns whether there was a new step */
  async strike(order) {
    const { cluster, victim } = this;
    const file = `${victim}.order`;
    writeFileSync(join(cluster.directory, file), JSON.stringify({ ...order, done: this.#done }));
    const followed = () => readdirSync(cluster.directory).find((each) => each.startsWith(`${file}.`));
    if ((await cluster.leader()) === victim) this.notes.push('it led the old epoch');
    if (this.#newcomer !== undefined) cluster.start(this.#newcomer);
    await this.apply(cluster.names.filter((name) => name !== this.#newcomer));
    await cluster.until(async () => followed() !== undefined || (await this.#isOver()), 'a step, or the end', POLL_MS);
    rmSync(join(cluster.directory, file), { force: true });
    const found = followed();
    if (found === undefined) return false;
    rmSync(join(cluster.directory, found));
    this.step = found.slice(file.length + 1);
    return true;
  }

  /** The operators say yes. A cosigner that dies meanwhile does not confirm it. */
  async apply(names) {
    const { change } = this.proposed;
    const apply = (name) =>
      admin(this.cluster, name, 'apply', { change }).then(
        () => this.#confirmed.add(name),
        (error) => {
          if (error.subject !== 'socket') throw error;
        },
      );
    await Promise.all(names.map(apply));
  }

  untilDead(...names) {
    return this.cluster.until(() => !names.some((name) => this.cluster.processes.has(name)), 'the kill', POLL_MS);
  }

  /** The only thing that operators type again is a yes that was not confirmed. */
  async startAgain(...names) {
    const { cluster } = this;
    for (const name of names) cluster.start(name);
    for (const name of names.filter((each) => each !== this.#newcomer && each !== this.#leaver))
      await cluster.until(async () => {
        if (!this.#confirmed.has(name)) await this.apply([name]);
        return this.#confirmed.has(name);
      }, `${name} to take the yes`);
  }

  /** Waits until each chain has so many more blocks. The second one was begun after this call. */
  async heights(count) {
    await Promise.all(this.#nets.map(async (net) => net.untilHeight((await net.height()) + count, HEIGHTS_MS_MAX)));
  }

  /** Waits until all members sign in the next epoch, and no home has a file of the old one. */
  async untilOver() {
    const { cluster } = this;
    await cluster.until(() => this.#isOver(), `the end of the change to epoch ${this.proposed.epoch}, ${this.step}`);
    if (!cluster.names.includes(this.#leaver)) return;
    deepEqual(sharesOf(cluster, this.#leaver), []);
    equal(cluster.log(this.#leaver).includes('REMOVED'), true);
    await cluster.lose(this.#leaver);
  }

  async #isOver() {
    const { cluster, proposed } = this;
    const isDone = async (name) => {
      if (name === this.#leaver) return !cluster.processes.has(name);
      const status = await cluster.status(name);
      const epochs = sharesOf(cluster, name).filter((each) => !each.startsWith('sealed-seed-'));
      const isClean = epochs.join() === `${proposed.epoch}-${proposed.id.slice(0, 16)}`;
      return status?.epoch === proposed.epoch && status.ready && isClean;
    };
    return (await Promise.all(cluster.names.map(isDone))).every(Boolean);
  }
}
