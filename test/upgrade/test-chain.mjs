// A validator of test nodes on a chain that makes its blocks at a steady pace, signed or not.

import { ContestingChecker } from '../support/contest.mjs';
import { sleep } from '../support/patience.mjs';
import { Validator } from '../support/validator.mjs';

export class TestChain {
  /** The last height that was asked for. */
  height = 0n;
  #checker = new ContestingChecker();
  #blockMs;
  #isVoting = false;
  #voting = Promise.resolve();

  /** @param {string} chainId @param {number} blockMs */
  constructor(chainId, blockMs) {
    this.chainId = chainId;
    this.#blockMs = blockMs;
    this.validator = new Validator({ chainId, checker: this.#checker });
  }

  /** @returns {Promise<string[]>} the addresses of the sentries */
  listen() {
    return this.validator.start();
  }

  /** Asks for a prevote and a precommit at each height, until `pause`. */
  vote() {
    this.#isVoting = true;
    this.#voting = (async () => {
      while (this.#isVoting) {
        const block = sleep(this.#blockMs);
        this.height++;
        await this.validator.vote('prevote', this.height);
        await this.validator.vote('precommit', this.height);
        await block;
      }
    })();
  }

  async pause() {
    this.#isVoting = false;
    await this.#voting;
  }

  /** The chain goes on without this validator, while it is paused. @param {() => Promise<unknown>} meanwhile */
  async goOn(meanwhile) {
    const startMs = performance.now();
    await meanwhile();
    this.height += BigInt(Math.floor((performance.now() - startMs) / this.#blockMs));
  }

  /** @param {import('../support/cluster.mjs').Cluster} cluster @param {number} count */
  async blocks(cluster, count) {
    const last = this.height + BigInt(count);
    await cluster.until(async () => this.height > last, `${count} blocks`);
  }

  /** Asks for a conflicting vote. @param {string} fault - what has just happened */
  contest(fault) {
    return this.#checker.contest(this.validator.nodes, fault);
  }

  /** Ends the voting. @returns {Promise<{ summary: string, problems: string[] }>} */
  async outcome() {
    await this.pause();
    const { asked, missed, refused, delayed } = this.validator;
    const kinds = Object.entries({ missed, refused });
    const counts = kinds.map(([kind, { length }]) => `${length} ${kind}`).join(', ');
    return {
      summary: `${asked} votes of test nodes: ${counts}, ${this.#checker.summary()}, ${delayed.length} late while the machine was busy`,
      problems: [
        ...kinds.flatMap(([kind, each]) => each.map((words) => `${kind}: ${words}`)),
        ...this.#checker.problems(),
      ],
    };
  }

  async stop() {
    await this.pause();
    await this.validator.stop();
  }
}
