// Cosigners on this machine as a target of chaos. Processes, certificates and disks are real.

import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster, freePorts, NODE_FLAGS } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { changeMembers } from '../support/members.mjs';
import { prng } from '../support/prng.mjs';
import { onEnd } from '../support/suite.mjs';
import { FAULTS } from './faults.mjs';
import { Links } from './links.mjs';
import { judgeStores } from './stores.mjs';

export const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon', 'zeta', 'eta'];
const testBuild = fileURLToPath(new URL('test-build.mjs', import.meta.url));
/** Exit code of a cosigner that must not sign any more. */
const OUT = '3';

/** A cosigner is the test build from its next start on. A test build that runs takes the setting. */
export function useTestBuild(cluster, name, setting) {
  const file = join(cluster.directory, `${name}.control`);
  writeFileSync(file, JSON.stringify(setting));
  cluster.programs.set(name, [process.execPath, ...NODE_FLAGS, testBuild, file]);
}

export class Machines {
  /** Whether the next fault may come while one cosigner serves all sentries. */
  isHasty = false;
  /** By cosigner: its entry in `cluster.programs` before a fault has replaced it. */
  programsBefore = new Map();
  /** Whom the last fault has ended. Nobody else may end. */
  #ended = [];

  /**
   * They last until the end of the test.
   *
   * @param options `needs`: `links`, a network that can be disturbed, or `build`, the test build;
   *   `apartMs`: a round trip between two cosigners; `asker`: whose nodes the cosigners dial;
   *   `more`: for `Cluster.create`
   */
  static async start({ names, threshold, needs, apartMs = 0, asker, nodes, chainId, random, more = {} }) {
    let links;
    // The links end last, because a running cosigner would connect to them again.
    onEnd(() => links?.stop());
    const cluster = stopAtEnd(await Cluster.create({ chainId, names, threshold, nodes, ...more }));
    // The logs are kept then.
    onEnd((hasFailed) => Object.assign(cluster, { hasFailed }));
    // The links draw for each packet. With the same numbers, a seed would not repeat the faults.
    const ofLinks = prng(Math.floor(random() * 2 ** 31));
    links = needs === 'links' || apartMs > 0 ? await Links.between(cluster, ofLinks) : undefined;
    if (links !== undefined) links.delayMs = apartMs / 2;
    const machines = new Machines({ cluster, links, asker, threshold, random, sentries: nodes.length });
    if (needs === 'build') for (const name of names) machines.control(name, {});
    await cluster.startAll();
    return machines;
  }

  constructor({ cluster, links = undefined, asker = undefined, threshold, random, sentries }) {
    this.cluster = cluster;
    this.links = links;
    this.asker = asker;
    this.threshold = threshold;
    this.random = random;
    this.sentries = sentries;
  }

  get names() {
    return this.cluster.names;
  }

  leader() {
    return this.cluster.untilLeader();
  }

  async strike(fault, names) {
    this.#ended = FAULTS[fault].ends ? names : [];
    await FAULTS[fault].strike(this, names);
  }

  async heal(fault, names) {
    await FAULTS[fault].heal?.(this, names);
  }

  /**
   * A supervisor starts each cosigner that has ended. Then waits until each sentry has a signer,
   * and not both the same one: a node waits for seconds on a connection that hangs.
   */
  async untilWhole() {
    const { cluster, names, sentries } = this;
    for (const name of names.filter((each) => !cluster.processes.has(each))) {
      if (!this.#ended.includes(name)) throw new Error(`expected ${name} to run, it has ended by itself`);
      cluster.start(name);
    }
    this.#ended = [];
    await cluster.untilReady(...names);
    await cluster.until(async () => {
      const statuses = await Promise.all(names.map((name) => cluster.status(name)));
      const served = statuses.map((status) => status?.chains[0].nodes.filter(({ connected }) => connected).length ?? 0);
      const areSpread = this.isHasty || served.every((each) => each < sentries);
      // The cosigner would end one connection itself, but only after five seconds.
      if (!areSpread) this.asker?.validator.nodes.at(-1).dropConnection();
      return served.reduce((sum, each) => sum + each, 0) >= sentries && areSpread;
    }, 'both sentries to be served, by two cosigners');
  }

  /** Waits until so many more votes are signed. */
  async votes(count) {
    const last = this.asker.votes.length + count;
    await this.cluster.until(async () => this.asker.votes.length >= last, `${count} votes`);
  }

  /** What the test build of a cosigner does from now on. */
  control(name, setting) {
    useTestBuild(this.cluster, name, setting);
  }

  /**
   * Starts a cosigner that must refuse to take part.
   *
   * @throws Error if it takes part, or ends for another reason
   */
  async mustStayOut(name) {
    if (!(await this.isOut(name))) throw new Error(`expected ${name} to stay out, it takes part`);
  }

  /**
   * Starts a cosigner, if it has ended.
   *
   * @returns whether it ended because it must not sign any more
   */
  async isOut(name) {
    const { cluster } = this;
    const child = cluster.processes.get(name) ?? cluster.start(name);
    await cluster.until(
      async () => child.ended !== undefined || (await cluster.status(name))?.ready === true,
      `${name} to be ready or to end`,
    );
    return child.ended === OUT;
  }

  /** The cosigner gets a new home, as the manual says. */
  async replace(name) {
    await this.cluster.lose(name);
    await changeMembers(this.cluster, { renewed: [name] });
  }

  /** Starts a copy of a home beside the cosigner, as if on another machine. */
  async clone(name) {
    const { cluster } = this;
    const clone = `${name}-clone`;
    const home = cluster.home(clone);
    cpSync(cluster.home(name), home, { recursive: true, filter: (path) => !path.endsWith('.sock') });
    const [peer, http] = await freePorts(2);
    for (const [key, port] of Object.entries({ peer, http }))
      cluster.configure(new RegExp(`^(${key}:.*?listen: "?127\\.0\\.0\\.1:)\\d+`, 'ms'), `$1${port}`, [clone]);
    cluster.httpPorts.set(clone, http);
    // The others may refuse it, or not even dial it. So it need not become ready.
    const child = cluster.start(clone);
    await cluster.until(
      async () => child.ended !== undefined || (await cluster.status(clone)) !== undefined,
      `${clone} to run or to end`,
    );
    if (child.ended !== undefined && child.ended !== OUT)
      throw new Error(`expected ${clone} to run or to be refused, it ended with ${child.ended}`);
  }

  async endClone(name) {
    const clone = `${name}-clone`;
    await this.cluster.kill(clone);
    rmSync(this.cluster.home(clone), { recursive: true });
  }

  /**
   * Ends all cosigners, and compares their stores with the last signature.
   *
   * @returns what is wrong, in words
   */
  async judgeStores(signed) {
    await Promise.all(this.names.map((name) => this.cluster.kill(name)));
    return judgeStores(this.cluster, this.threshold, this.asker.chainId, signed);
  }
}
