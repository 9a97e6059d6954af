// A cluster under measurement, with the nodes that ask it and a single-key signer that is asked
// beside it. All of them last until the end of the test, or else of the run.

import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { onEnd, skip, temporaryDirectory } from '../support/suite.mjs';
import { startReference } from './other-signers.mjs';
import { cpuMs } from './usage.mjs';

const CHAIN = 'bench-1';
/** Who is asked. The first cosigner leads, unless it is killed. */
export const [LEADER, FOLLOWER, REFERENCE] = [0, 1, 2];
export const SMALL = { names: ['alpha', 'beta', 'gamma'], threshold: 2 };

/**
 * Builds the program that asks.
 *
 * @returns how it is started, and whether it has CometBFT's own client
 */
export function buildClient() {
  const program = join(temporaryDirectory('bench'), 'client');
  const source = fileURLToPath(new URL('client', import.meta.url));
  const made = spawnSync('go', ['build', '-mod=readonly', '-o', program, '.'], { cwd: source, encoding: 'utf8' });
  if (made.status === 0) return { command: [program], isReal: true };
  const reason = /** @type {NodeJS.ErrnoException} */ (made.error)?.code === 'ENOENT' ? 'no Go here' : made.stderr;
  skip("the single-key signer and CometBFT's own client", reason);
  console.log('A client in Node asks instead. Compare its figures with its own only.');
  return { command: [process.execPath, join(source, 'in-node.mjs')], isReal: false };
}

export class Measured {
  /**
   * @param options `command`: see `Cluster.create`
   */
  static async start({ names, threshold, client, command = undefined }) {
    const addresses = (await freePorts(3)).map((port) => `tcp://127.0.0.1:${port}`);
    const [first, second] = names;
    const nodesOf = { [first]: [addresses[LEADER]], [second]: [addresses[FOLLOWER]] };
    const cluster = stopAtEnd(await Cluster.create({ chainId: CHAIN, names, threshold, nodesOf, command }));
    // A cosigner without a leader sends its nodes away, and the client does not ask twice.
    await cluster.startAll();
    const measured = new Measured(cluster, client, addresses);
    await measured.#begin();
    return measured;
  }

  #reference;
  #client;
  #answers;

  constructor(cluster, client, addresses) {
    this.cluster = cluster;
    if (client.isReal) this.#reference = startReference(temporaryDirectory('reference'), CHAIN, addresses[REFERENCE]);
    const [file, ...args] = client.command;
    const listens = client.isReal ? addresses : addresses.slice(0, REFERENCE);
    this.#client = spawn(file, [...args, ...listens], { stdio: ['pipe', 'pipe', 'inherit'] });
    for (const child of [this.#reference, this.#client]) onEnd(() => child?.kill('SIGKILL'));
    this.#answers = createInterface({ input: this.#client.stdout })[Symbol.asyncIterator]();
  }

  async #begin() {
    if ((await this.#answers.next()).done) throw new Error('expected the client to be ready, found that it has ended');
    await this.leadAnew();
  }

  /** Whether there is a single-key signer. */
  get hasReference() {
    return this.#reference !== undefined;
  }

  /** Asks for votes. @returns how long each took, ms, by who was asked */
  async ask(paceMs, count, asked) {
    this.#client.stdin.write(`${[paceMs, count, ...asked].join(' ')}\n`);
    const { value, done } = await this.#answers.next();
    if (done) throw new Error('expected votes, found that the client has ended');
    return JSON.parse(value);
  }

  /**
   * The first cosigner begins to lead. In the next ten seconds the leadership stays there,
   * whichever cosigner is asked.
   */
  async leadAnew() {
    const [first, , third] = this.cluster.names;
    for (const next of [third, first]) {
      const leader = await this.cluster.untilLeader();
      if (leader !== next) await this.cluster.must(leader, 'leader', 'transfer', next);
      await this.cluster.until(async () => (await this.cluster.leader()) === next, `${next} to lead`);
    }
  }

  /** User and system time of all threads so far, ms, by who was asked. */
  cpuMs() {
    const cosigners = cpuMs([...this.cluster.processes.values()]);
    return [cosigners, cosigners, this.hasReference ? cpuMs([this.#reference]) : 0];
  }
}
