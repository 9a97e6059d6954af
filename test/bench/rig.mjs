// The nodes and signers of one measurement. All that is started here ends with it.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Links } from '../chaos/links.mjs';
import { onEnd } from '../support/suite.mjs';
import { createFleet } from './fleet-cluster.mjs';
import { commonReasons, Nodes, summary } from './nodes.mjs';
import { cpuMs, mainThreadMs } from './usage.mjs';

export async function withRig(program, work) {
  await using rig = new Rig(program);
  return await work(rig);
}

export class Rig {
  #directory = mkdtempSync(join(tmpdir(), 'quorumsign-bench-'));
  #started = new AsyncDisposableStack();
  #ended;

  /** @param {string} program see `withNodesProgram` */
  constructor(program) {
    this.#started.defer(() => rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 }));
    this.nodes = new Nodes(program);
    // After a signal, the measurement may never return.
    onEnd(() => this[Symbol.asyncDispose]());
  }

  /**
   * Makes and starts a cluster for these chains, and waits until it serves their nodes.
   *
   * @param options those of `createFleet`; `apartMs`: a round trip between two cosigners; `commandOf`:
   *   how the cosigner of a name is run
   * @returns `readyMs`: the time from the start until all cosigners were ready
   */
  async startCluster(chains, { apartMs = 0, commandOf = undefined, ...options } = {}) {
    const cluster = this.#started.adopt(await createFleet(chains, options), (made) => made.stop());
    if (apartMs > 0) {
      const links = this.#started.adopt(await Links.between(cluster, Math.random), (made) => made.stop());
      links.delayMs = apartMs / 2;
    }
    if (commandOf !== undefined) for (const name of cluster.names) cluster.programs.set(name, commandOf(name));
    const startMs = performance.now();
    await cluster.startAll();
    const readyMs = performance.now() - startMs;
    await this.nodes.connect();
    return { cluster, chains, processes: [...cluster.processes.values()], readyMs };
  }

  /** The same for so many new chains. */
  async serve(count, options = {}) {
    return this.startCluster(await this.nodes.listen(count), options);
  }

  /** The same with another signer. @param start a function of `other-signers.mjs` */
  async serveBy(start, count) {
    const chains = await this.nodes.listen(count);
    const processes = await start(this.newDirectory(), chains);
    for (const child of processes) this.#started.defer(() => child.kill('SIGKILL'));
    await this.nodes.connect();
    return { chains, processes };
  }

  newDirectory() {
    return mkdtempSync(join(this.#directory, 'home-'));
  }

  /**
   * Runs loads for some time. The signatures are verified afterwards. Says why votes were missed.
   *
   * @param signers the processes whose CPU time counts
   */
  async run(loads, seconds, signers = []) {
    const before = signers.map((child) => cpuMs([child]));
    const threadsBefore = signers.map(mainThreadMs);
    await this.nodes.start(loads, seconds * 1000);
    await this.nodes.wait();
    const used = signers.map((child, at) => cpuMs([child]) - before[at]);
    const busiest = Math.max(...signers.map((child, at) => mainThreadMs(child) - threadsBefore[at]));
    const { samples, reasons } = await this.nodes.take();
    if (reasons.length > 0)
      console.log([`missed by ${loads.length} chains in ${seconds} s:`, ...commonReasons(reasons)].join('\n'));
    return { samples, used, busiest };
  }

  [Symbol.asyncDispose]() {
    this.nodes.end();
    this.#ended ??= this.#started.disposeAsync();
    return this.#ended;
  }
}

/** The figures of one or more results of `run` together. */
export function figures(...runs) {
  const all = summary(runs.flatMap(({ samples }) => samples));
  const used = runs.flatMap((run) => run.used).reduce((sum, each) => sum + each, 0);
  const busiest = runs.reduce((sum, run) => sum + run.busiest, 0);
  return { ...all, cpuMs: used / all.signed, threadMs: busiest / all.signed };
}
