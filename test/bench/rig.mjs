// The nodes and signers of one measurement. All that is started here ends with it.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Links } from '../chaos/links.mjs';
import { onEnd } from '../support/suite.mjs';
import { createFleet } from './fleet-cluster.mjs';
import { commonReasons, Nodes, summary } from './nodes.mjs';
import { cpuMs, mainThreadMs } from './usage.mjs';

/**
 * @template T
 * @param {string} program see `withNodesProgram`
 * @param {(rig: Rig) => Promise<T>} work
 */
export async function withRig(program, work) {
  const rig = new Rig(program);
  let ended;
  const end = () => (ended ??= rig.end());
  // After a signal, `work` may never return.
  onEnd(end);
  return Promise.resolve(rig).then(work).finally(end);
}

class Rig {
  #directory = mkdtempSync(join(tmpdir(), 'quorumsign-bench-'));
  #children = [];
  #clusters = [];
  #links = [];

  constructor(program) {
    this.nodes = new Nodes(program);
  }

  /**
   * Makes and starts a cluster for these chains, and waits until it serves their nodes.
   *
   * @param options those of `createFleet`; `apartMs`: a round trip between two cosigners; `commandOf`:
   *   how the cosigner of a name is run
   * @returns the cluster, and the time from its start until all cosigners were ready
   */
  async startCluster(chains, { apartMs = 0, commandOf = undefined, ...options } = {}) {
    const cluster = await createFleet(chains, options);
    this.#clusters.push(cluster);
    if (apartMs > 0)
      this.#links.push(Object.assign(await Links.between(cluster, Math.random), { delayMs: apartMs / 2 }));
    if (commandOf !== undefined) for (const name of cluster.names) cluster.programs.set(name, commandOf(name));
    const startMs = performance.now();
    await cluster.startAll();
    const readyMs = performance.now() - startMs;
    await this.nodes.connect();
    return { cluster, readyMs };
  }

  newDirectory() {
    return mkdtempSync(join(this.#directory, 'home-'));
  }

  /** These processes are killed at the end. */
  adopt(...children) {
    this.#children.push(...children);
    return children;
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

  async end() {
    this.nodes.end();
    for (const child of this.#children) child.kill('SIGKILL');
    for (const cluster of this.#clusters) await cluster.stop();
    for (const links of this.#links) await links.stop();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** The figures of one or more results of `run` together. */
export function figures(...runs) {
  const all = summary(runs.flatMap(({ samples }) => samples));
  const used = runs.flatMap((run) => run.used).reduce((sum, each) => sum + each, 0);
  const busiest = runs.reduce((sum, run) => sum + run.busiest, 0);
  return { ...all, cpuMs: used / all.signed, threadMs: busiest / all.signed };
}
