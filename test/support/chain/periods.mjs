// Divides the heights of real chains into periods, one for each change of epoch. At the end it reads
// from the blocks what each period has cost.

import { faultsOf, judge, outcomeOf, totalOf } from './outcome.mjs';
import { FIRST } from './served-row.mjs';

/** Heights that are checked after the last period. */
const AFTER = 3;
const HEIGHT_MS_MAX = 8000;

export class Periods {
  #chains;
  #periods;

  /**
   * @param chains - each has `net`; `commit`, its timeout_commit; and `missedMax`, the heights that
   *   one change may cost there
   */
  constructor(chains) {
    this.#chains = chains;
    this.#periods = [{ what: 'before any change', changes: 0, isExcused: false, firsts: chains.map(() => FIRST) }];
  }

  /** The period before ends. `changes`: so many changes are made in this one. */
  async begin(what, changes = 1) {
    const firsts = await Promise.all(this.#chains.map(async ({ net }) => (await net.height()) + 1));
    this.#periods.push({ what, changes, isExcused: false, firsts });
  }

  /** Nobody may be able to sign in this period. So it may miss any number of heights. */
  excuse() {
    this.#periods.at(-1).isExcused = true;
  }

  /**
   * @param found - problems that the caller has found
   * @returns what the table shows, for all chains together
   */
  async outcome(found = []) {
    const lasts = await Promise.all(this.#chains.map(async ({ net }) => (await net.height()) + AFTER));
    const chains = [];
    for (const [at, last] of lasts.entries()) chains.push(await this.#judge(at, last));
    const total = totalOf(chains);
    return { ...total, problems: [...found, ...total.problems] };
  }

  async #judge(chain, last) {
    const { net, commit, missedMax } = this.#chains[chain];
    await net.untilHeight(last + 1, (AFTER + 1) * HEIGHT_MS_MAX);
    const judged = await judge(net, FIRST, last);
    const periodOf = (height) => this.#periods.findLast(({ firsts }) => firsts[chain] <= height);
    const failedByOurs = judged.failedByOurs.filter((round) => !periodOf(Number.parseInt(round, 10)).isExcused);
    const problems = faultsOf({ ...judged, failedByOurs }, net);
    let most = 0;
    for (const period of this.#periods) {
      const { what, changes, isExcused } = period;
      const missed = judged.missed.filter((height) => periodOf(height) === period);
      most = Math.max(most, missed.length);
      if (isExcused) continue;
      const words = `timeout_commit ${commit}, ${what}: missed ${missed.join(', ')}`;
      if (missed.length > missedMax * changes) problems.push(`${words}; expected at most ${missedMax * changes}`);
      else if (missed.length > 0) console.log(`   ${words}`);
    }
    const { missed } = judged;
    const found = missed.length === 0 ? 'none missed' : `${missed.length} missed, at most ${most} in one period`;
    console.log(
      `   timeout_commit ${commit}: ${this.#periods.length - 1} periods, heights ${FIRST} to ${last}, ${found}`,
    );
    console.log(`   the control, the validators with key files, missed: ${judged.missedByOthers.join(', ') || 'none'}`);
    return outcomeOf(judged, problems);
  }
}
