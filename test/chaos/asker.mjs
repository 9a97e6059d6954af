// A validator that asks for one vote after the other, and judges what it gets. Now and then one of
// its sentries asks for another block where it has just signed. That must be refused.

import { setTimeout as after } from 'node:timers/promises';
import { Checker } from '../support/checker.mjs';
import { sleep } from '../support/patience.mjs';
import { blockOf, MISSED_MS, testNode, Validator } from '../support/validator.mjs';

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
  constructor({ chainId, paceMs, temptMs, sentries }) {
    this.chainId = chainId;
    // A busy machine is no excuse for a late vote here.
    this.validator = new Validator({ chainId, checker: this.checker, sentries, isMachineBusy: () => false });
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

  /** @param heldMs - so long the vote was due already. It counts as a part of the vote's time */
  async #vote(step, heldMs) {
    const atMs = this.nowMs() - heldMs;
    const tookMs = await this.#ask(step);
    if (tookMs === undefined) return;
    this.votes.push({ atMs, tookMs: heldMs + tookMs });
    if (heldMs > 0 && tookMs <= MISSED_MS)
      this.validator.missed.push(`${step} ${this.#height}: signed after ${Math.round(heldMs + tookMs)} ms`);
  }

  /** Asks for another block. @returns how long that took, ms, if it was an outage; otherwise 0 */
  async #tempt(step) {
    const startMs = this.nowMs();
    const another = this.#another(step, this.#height, blockOf(`another ${this.#height}`));
    await Promise.race([another, after(this.temptMs, undefined, { ref: false })]);
    const waitedMs = this.nowMs() - startMs;
    return waitedMs > MISSED_MS ? waitedMs : 0;
  }

  async #run() {
    let heldMs = 0;
    while (this.#isRunning) {
      this.#height++;
      const proposal = this.#height % PROPOSES_EVERY === 0n ? ['proposal'] : [];
      for (const step of [...proposal, 'prevote', 'precommit']) {
        await this.#vote(step, heldMs);
        // Most faults come in this pause. The other block follows it, before a higher vote can hide
        // a forgotten mark.
        await sleep(this.paceMs);
        heldMs = await this.#tempt(step);
      }
    }
  }
}
