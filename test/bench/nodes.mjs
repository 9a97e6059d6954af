// The nodes of many chains: drives the Go program in `client/fleet`, which asks with CometBFT's own
// client, verifies every signature and looks for double signs.

import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { percentile } from '../support/checker.mjs';
import { skip, temporaryDirectory } from '../support/suite.mjs';

export const EXTENSION_BYTES = 256;

/**
 * @typedef {object} Chain
 * @property {string} chainId
 * @property {number} number what loads and samples call it
 * @property {string[]} addresses of its nodes
 *
 * @typedef {object} Load
 * @property {number} chain
 * @property {'votes' | 'prevotes' | 'raw'} asks at each block: a prevote and a precommit; a prevote
 *   that is never late; or Celestia's raw bytes, of a bare node
 * @property {number} blockMs 0: without a pause
 * @property {number} phaseMs time of the first block
 * @property {number} [bytes] of the extension, or the raw bytes
 * @property {number} [conflictEvery] at one block in so many, each node asks for a block of its own
 * @property {boolean} [asksAgain] for a request that got no answer, as a real node does
 *
 * @typedef {object} Sample
 * @property {number} chain
 * @property {number} node
 * @property {number} atMs time of its block, since 1970
 * @property {number} [tookMs] absent if nothing was signed
 * @property {boolean} [isMissed] it failed, or was not back before the next block
 * @property {boolean} [isAskedAgain]
 */

/** Builds the program for `work`. Without Go it says that `what` is skipped. */
export async function withNodesProgram(what, work) {
  const program = join(temporaryDirectory('bench'), 'fleet');
  const cwd = join(import.meta.dirname, 'client');
  const made = spawnSync('go', ['build', '-mod=readonly', '-o', program, './fleet'], { cwd, encoding: 'utf8' });
  if (made.status === 0) await work(program);
  else if (/** @type {NodeJS.ErrnoException} */ (made.error)?.code === 'ENOENT') skip(what, 'no go on this machine');
  else throw new Error(`go could not build ${cwd}: ${made.error?.message ?? made.stderr}`);
}

/** Each chain asks a prevote and a precommit at every block, at a phase of its own. @returns {Load[]} */
export function votesOf(chains, blockMs, more = {}) {
  return chains.map(({ number }) => {
    return { chain: number, asks: 'votes', blockMs, phaseMs: Math.random() * blockMs, bytes: EXTENSION_BYTES, ...more };
  });
}

/** @returns {Load[]} */
export function prevotesOf(chains, blockMs) {
  return chains.map(({ number }) => ({ chain: number, asks: 'prevotes', blockMs, phaseMs: 0 }));
}

/** @param {Load[]} loads */
export function askingAgain(loads) {
  return loads.map((load) => ({ ...load, asksAgain: true }));
}

/** The times are of all that was signed, also too late. @param {Sample[]} samples */
export function summary(samples) {
  const took = samples.flatMap(({ tookMs }) => tookMs ?? []);
  const [p50, p99] = [0.5, 0.99].map((part) => (took.length > 0 ? percentile(took, part) : Number.NaN));
  return { due: samples.length, signed: took.length, missed: samples.filter((each) => each.isMissed).length, p50, p99 };
}

/** The most frequent reasons for missed votes, as lines. Numbers in them are left out. */
export function commonReasons(reasons) {
  const counts = new Map();
  for (const [reason, count] of reasons) {
    const kind = reason.replace(/\d+/g, 'N');
    counts.set(kind, (counts.get(kind) ?? 0) + count);
  }
  const sorted = [...counts].sort((a, b) => b[1] - a[1]);
  return sorted.slice(0, 5).map(([reason, count]) => `  ${count} × ${reason}`);
}

export class Nodes {
  #child;
  #answers;
  #chains = 0;

  constructor(program) {
    this.#child = spawn(program, [], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#child.stdin.on('error', () => {}); // The missing answer reports it.
    this.#answers = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  /**
   * Adds chains. A chain with several nodes asks the first that has a signer.
   *
   * @param options `bare`: see `client/fleet/node.go`
   * @returns {Promise<Chain[]>}
   */
  async listen(count, { nodes = 1, bare = false } = {}) {
    const chains = Array.from({ length: count }, () => {
      const number = this.#chains++;
      return { number, chainId: `fleet-${number}` };
    });
    const addresses = await this.#order({ do: 'listen', chains: chains.map((each) => ({ ...each, nodes, bare })) });
    return chains.map((each, at) => ({ ...each, addresses: addresses[at] }));
  }

  /** Waits until every node that has not had a signer yet has one. */
  async connect() {
    await this.#order({ do: 'connect' });
  }

  /**
   * @param {Load[]} loads
   * @param ms 0: until `stop`
   * @returns {Promise<number>} the time of the start, since 1970
   */
  start(loads, ms = 0) {
    return this.#order({ do: 'start', loads, ms });
  }

  /** Waits until the time of the loads is over, and their last requests have ended. */
  async wait() {
    await this.#order({ do: 'wait' });
  }

  async stop() {
    await this.#order({ do: 'stop' });
  }

  /**
   * What has happened since the last call.
   *
   * @returns {Promise<{ samples: Sample[], reasons: [string, number][], contests: number }>}
   * @throws Error at a wrong signature or a double sign
   */
  async take() {
    const { samples = [], reasons = {}, contests, faults = [] } = await this.#order({ do: 'take' });
    if (faults.length > 0) throw new Error(`${faults.length} faults:\n${faults.slice(0, 10).join('\n')}`);
    return { samples, reasons: Object.entries(reasons), contests };
  }

  end() {
    this.#child.kill('SIGKILL');
  }

  async #order(order) {
    this.#child.stdin.write(`${JSON.stringify(order)}\n`);
    const { value, done } = await this.#answers.next();
    if (done) throw new Error(`the nodes ended at the order "${order.do}"`);
    return JSON.parse(value);
  }
}
