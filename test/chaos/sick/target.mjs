// A cluster on its hosts as a target of the engine. It arranges who leads, and keeps what the cosigners
// say of themselves.

import { isBusy, sleep } from '../../support/patience.mjs';
import { FAULTS } from './faults.mjs';

/** Longer than a block, so that Horcrux's counters rise between two looks. */
const LOOK_MS = 1300;
const WAIT_MS_MAX = 90_000;
/** So many blocks in a row must have our vote, before the strike and after the healing. */
const VOTES = 3;

const note = (text) => console.log(`${new Date().toISOString()} ${text}`);

export class SickTarget {
  /** Each with its roles at the strike, in words. */
  victims = [];
  /** From the last one before the strike on. @type {import('./signers.mjs').Look[]} */
  looks = [];
  /** A hint for the reader. It excuses nothing. */
  wasBusy = false;
  #cluster;
  #net;
  #chain;
  #relay;
  #sentries;
  #servingMin;
  #cures = new Map();
  /** Blocks up to this height say nothing about the cluster as it is now. */
  #changedAt = 0;

  /** `servingMin`: so many cosigners must have a node before a strike. */
  constructor({ cluster, net, chain, relay, sentries, servingMin }) {
    this.#sentries = sentries;
    this.#relay = relay;
    this.#servingMin = servingMin;
    this.#cluster = cluster;
    this.#net = net;
    this.#chain = chain;
    this.names = cluster.names;
    this.threshold = cluster.threshold;
  }

  untilStarted() {
    return this.#until('the cosigners to start', ({ isWhole }) => isWhole);
  }

  /** Gives the lead to the node's cosigner, or to another one. Quorumsign keeps the latter for ten seconds. */
  arrange(isLeadApart) {
    return this.#until('votes under the wanted leader', async ({ leader, serving, isWhole }) => {
      if (!isWhole || leader === undefined || serving.length < this.#servingMin) return false;
      if (serving.length > this.#sentries) return false;
      const fits = (name) => serving.includes(name) !== isLeadApart;
      if (fits(leader)) return this.#isVoting();
      // The next look shows whether it has worked.
      await this.#cluster.transfer(leader, this.names.find(fits)).catch((error) => note(error.message));
      this.#changedAt = (await this.#net.height()) - 1;
      return false;
    });
  }

  /** Earlier votes no longer count as a sign of health. */
  async changed() {
    this.#changedAt = await this.#net.height();
  }

  async leader() {
    return this.looks.at(-1).leader;
  }

  async serving() {
    return this.looks.at(-1).serving;
  }

  async strike(fault, [name]) {
    this.looks = this.looks.slice(-1);
    const [{ leader, serving }] = this.looks;
    this.victims.push(
      `${name} (${name === leader ? 'leader' : 'follower'}, ${serving.includes(name) ? 'the' : 'no'} node)`,
    );
    note(`${fault} strikes ${this.victims.at(-1)} at height ${await this.#net.height()}`);
    this.#cures.set(name, await FAULTS[fault](this.#cluster, name));
  }

  async heal(fault, [name]) {
    await this.#cures.get(name)();
    await this.changed();
    note(`${fault} of ${name} is healed at height ${this.#changedAt}`);
  }

  async untilWhole() {
    if (this.victims.length === 0) return; // `arrange` has just seen it so.
    await this.#until('a whole cluster that votes after the healing', ({ isWhole }) => isWhole && this.#isVoting());
  }

  /** Sleeps, and looks at the cluster meanwhile. */
  async watch(ms) {
    const endMs = performance.now() + ms;
    while (endMs - performance.now() > 2 * LOOK_MS) await this.#look();
    await sleep(Math.max(0, endMs - performance.now()));
  }

  async #look() {
    await sleep(LOOK_MS);
    const ended = this.names.filter((name) => !this.#cluster.processes.has(name)).map((name) => `${name} has ended`);
    if (ended.length + this.#net.ended.length > 0) throw new Error([...ended, ...this.#net.ended].join(', '));
    const look = await this.#cluster.look();
    if (this.#relay !== undefined) {
      // A cosigner of an older release does not know whom the relay asks.
      const status = await this.#relay.status();
      look.serving = status?.state === 'serving' ? [status.asks] : [];
      look.isWhole &&= status?.cosigners.every(({ connected }) => connected) === true;
    }
    if (JSON.stringify(look) !== JSON.stringify(this.looks.at(-1))) note(JSON.stringify(look));
    this.wasBusy ||= this.victims.length > 0 && isBusy();
    this.looks.push(look);
    return look;
  }

  async #until(what, holds) {
    const endMs = performance.now() + WAIT_MS_MAX;
    while (!(await holds(await this.#look())))
      if (performance.now() > endMs) throw new Error(`waited ${WAIT_MS_MAX / 1000} s for ${what}`);
  }

  async #isVoting() {
    const latest = await this.#net.height();
    if (latest - VOTES <= Math.max(0, this.#changedAt)) return false;
    for (let height = latest - VOTES; height < latest; height++) {
      const { signedMs, nilMs, hasControlMissed } = await this.#chain.commitOf(height);
      if ((signedMs ?? nilMs) === undefined || hasControlMissed) return false;
    }
    return true;
  }
}
