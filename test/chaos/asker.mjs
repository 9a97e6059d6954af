// A validator that asks for one vote after the other, and judges what it gets. Now and then one of
// its sentries asks for another block where it has just signed. That must be refused.

import { setTimeout as after } from 'node:timers/promises';
import { Checker } from '../support/checker.mjs';
import { sleep } from '../support/patience.mjs';
import { blockOf, testNode, Validator } from '../support/validator.mjs';

/** A vote that comes later than this never comes: the cluster is stuck. */
export const STUCK_MS = 90_000;
/** As one of four validators does. */
const PROPOSES_EVERY = 4n;

export class Asker {
  /** By vote: when it was asked for, ms since the start, and how long it took. */
  votes = [];
  /** Whether one sentry wants another block at each height. */
  disagrees = false;
  checker = new Checker();
  #startMs = performance.now();
  #flood;
  #isRunning = true;
  #height = 0n;
  #done = Promise.resolve();

  /**
   * @param options `temptMs`: how long the validator waits until another block is refused, before
   *   it goes on
   */
  constructor({ chainId, paceMs, temptMs, sentries, isMachineBusy }) {
    this.chainId = chainId;
    this.validator = new Validator({ chainId, checker: this.checker, sentries, isMachineBusy });
    this.paceMs = paceMs;
    this.temptMs = temptMs;
  }

  /** Resolves when the first votes are signed. */
  async start() {
    this.#done = this.#run();
    await this.longestGapMs();
  }

  /** Time since the start, as `votes` has it. */
  nowMs() {
    return performance.now() - this.#startMs;
  }

  async stop() {
    this.#isRunning = false;
    await this.#done;
    await this.validator.stop();
  }

  get height() {
    return this.#height;
  }

  begin() {
    this.validator.longestGapMs = 0;
  }

  async longestGapMs() {
    const before = this.votes.length;
    const endMs = performance.now() + STUCK_MS;
    while (this.votes.length < before + 2) {
      if (performance.now() > endMs) throw new Error(`no vote for ${STUCK_MS / 1000} s after height ${this.#height}`);
      await sleep(10);
    }
    return this.validator.longestGapMs;
  }

  problems() {
    const { missed, refused } = this.validator;
    return { missed: [...missed], refused: [...refused], doubled: [...this.checker.doubled] };
  }

  /** The second sentry restarts, at the same address. */
  async restartSentry() {
    const { nodes } = this.validator;
    const listen = nodes[1].address;
    await nodes[1].stop();
    nodes[1] = testNode(this.chainId, { listen });
    await nodes[1].start();
  }

  /** The second sentry asks for the same vote without a pause. */
  startFlood() {
    const height = this.#height;
    const flood = { isOn: true, done: Promise.resolve() };
    flood.done = (async () => {
      while (flood.isOn) await this.#another('prevote', height, blockOf(height));
    })();
    this.#flood = flood;
  }

  async endFlood() {
    this.#flood.isOn = false;
    await this.#flood.done;
  }

  /** The last sentry asks alone. It may be restarting. */
  async #another(step, height, block) {
    const { validator } = this;
    const sentry = validator.nodes.length - 1;
    const asked =
      step === 'proposal' ? validator.proposeAt(sentry, height, block) : validator.voteAt(sentry, step, height, block);
    await asked.catch(() => {});
  }

  #ask(step) {
    const { validator, height } = this;
    if (step === 'proposal') return validator.propose(height);
    return this.disagrees ? validator.dispute(step, height) : validator.vote(step, height);
  }

  async #run() {
    while (this.#isRunning) {
      this.#height++;
      const proposal = this.#height % PROPOSES_EVERY === 0n ? ['proposal'] : [];
      for (const step of [...proposal, 'prevote', 'precommit']) {
        const atMs = this.nowMs();
        const tookMs = await this.#ask(step);
        if (tookMs !== undefined) this.votes.push({ atMs, tookMs });
        // Most faults come in this pause. The other block follows it, before a higher vote can hide
        // a forgotten mark.
        await sleep(this.paceMs);
        const another = this.#another(step, this.#height, blockOf(`another ${this.#height}`));
        await Promise.race([another, after(this.temptMs, undefined, { ref: false })]);
      }
    }
  }
}
