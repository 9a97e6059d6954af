// Chains of test nodes that ask for votes much faster than a real chain does. So they show how long
// nothing was signed during a change of epoch.

import { percentile } from './checker.mjs';
import { sleep } from './cluster.mjs';
import { ContestingChecker } from './contest.mjs';
import { untilNextVote, Validator } from './validator.mjs';

const P50_GOAL_MS = 300;
const MAX_GOAL_MS = 1000;

export class Load {
  /** For each change: the longest time between two signatures of one chain, ms. */
  gaps = [];
  #chainIds;
  #validators;
  #pace;
  #voting = [];
  #isVoting = true;
  #isChanging = false;

  /**
   * A height has a prevote and a precommit, each asked by two sentries.
   *
   * @param {{ paceMs: number, paceBetweenMs: number }} pace - time between two heights of a chain,
   *   during a change and between two changes
   */
  constructor(chainIds, pace) {
    this.#chainIds = chainIds;
    this.#validators = chainIds.map((chainId) => new Validator({ chainId, checker: new ContestingChecker() }));
    this.#pace = pace;
  }

  /** @returns {Promise<[string, string[]][]>} each chain id, with the addresses of its sentries */
  listen() {
    return Promise.all(this.#validators.map(async (validator, at) => [this.#chainIds[at], await validator.start()]));
  }

  vote() {
    this.#voting = this.#validators.map(async (validator) => {
      for (let height = 1n; this.#isVoting; height++) {
        await validator.vote('prevote', height);
        await validator.vote('precommit', height);
        await sleep(this.#isChanging ? this.#pace.paceMs : this.#pace.paceBetweenMs);
      }
    });
  }

  /** Measures the gap of one change. `change` returns the number of the new epoch. */
  async measure(cluster, change) {
    this.#isChanging = true;
    await untilNextVote(cluster, this.#validators);
    for (const validator of this.#validators) validator.longestGapMs = 0;
    const epoch = await change();
    await untilNextVote(cluster, this.#validators);
    this.#isChanging = false;
    const gapMs = Math.max(...this.#validators.map(({ longestGapMs }) => longestGapMs));
    console.log(`epoch ${epoch}: longest gap ${gapMs.toFixed(0)} ms`);
    this.gaps.push(gapMs);
    await Promise.all(
      this.#validators.map(({ checker, nodes }) => checker.contest(nodes, `the change to epoch ${epoch}`)),
    );
  }

  async stop() {
    this.#isVoting = false;
    await Promise.all(this.#voting);
    for (const validator of this.#validators) await validator.stop();
  }

  /**
   * Prints the figures. The goals for the gaps are not checked, because they depend on the machine.
   *
   * @returns each vote that was missed, refused or doubled, and each contest that failed, in words
   */
  report() {
    const all = (of) =>
      this.#validators.flatMap((validator, at) => of(validator).map((each) => `${this.#chainIds[at]}: ${each}`));
    const problems = Object.entries({
      missed: all(({ missed }) => missed),
      refused: all(({ refused }) => refused),
    });
    const votes = this.#validators.reduce((sum, { asked }) => sum + asked, 0);
    const counts = problems.map(([kind, { length }]) => `${length} ${kind}`);
    const contests = this.#validators.reduce((sum, { checker }) => sum + checker.contests, 0);
    counts.push(`${all(({ checker }) => checker.doubled).length} doubled in ${contests} contests`);
    const late = all(({ delayed }) => delayed).length;
    console.log(
      `${this.gaps.length} refreshes, ${votes} votes of test nodes: ${counts.join(', ')}, ${late} late while the machine was busy\n` +
        `longest gap of a refresh: p50 ${percentile(this.gaps, 0.5).toFixed(0)} ms (goal ${P50_GOAL_MS}), ` +
        `max ${Math.max(...this.gaps).toFixed(0)} ms (goal ${MAX_GOAL_MS})`,
    );
    return [
      ...problems.flatMap(([kind, each]) => each.map((words) => `${kind}: ${words}`)),
      ...all(({ checker }) => checker.problems()),
    ];
  }
}
