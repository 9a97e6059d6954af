// What all targets share: numbered cases, counts of their outcomes, and a list of problems.

import { isProblem } from '@quorumsign/base';
import { sleep } from '../support/cluster.mjs';
import { Random } from './random.mjs';

const WRONG_MAX = 20;
/**
 * Pause between the cases of a lane. It leaves the machine time for the honest node. Otherwise a
 * slow answer would say nothing about the signer.
 */
const PAUSE_MS = 20;

export class Target {
  cases = 0;
  /** Number of cases by outcome. `refusal`: refused with a message. */
  outcomes = { refusal: 0, closed: 0, answer: 0, signature: 0, waited: 0 };
  wrong = [];
  #height = 0n;
  #budget;

  /** @param {{ cases: number, minutes: number }} budget - the run ends when one of them is used up */
  constructor(name, seed, oracle, budget) {
    this.#budget = budget;
    this.name = name;
    this.seed = seed;
    this.oracle = oracle;
  }

  /** Begins a share of the run. @returns {() => boolean} whether it goes on */
  begin({ share = 1, msMin = 0 } = {}) {
    const last = this.cases + share * this.#budget.cases;
    const endMs = performance.now() + Math.max(msMin, share * this.#budget.minutes * 60_000);
    return () => this.cases < last && performance.now() < endMs;
  }

  /** The next case: the same number is the same input under one seed. */
  next() {
    const number = this.cases++;
    // Four cases ask at each height, and contradict one another. If a case that jumps ahead is signed,
    // the next ones follow it. Otherwise all would be refused for their height alone.
    const signed = this.oracle?.signedHeight ?? 0n;
    if (number % 4 === 0) this.#height = (signed > this.#height ? signed : this.#height) + 1n;
    return { number, random: new Random(this.seed, this.name, number), height: this.#height };
  }

  /** Runs a case of a reader in this process. @param refusals - the codes or subjects of the problems that it may throw */
  async read(refusals, run) {
    const { number, random } = this.next();
    try {
      await run(random);
      this.count('answer');
    } catch (error) {
      if (isProblem(error, ...refusals)) this.count('refusal');
      else this.blame(number, error.stack);
    }
  }

  pause() {
    return sleep(PAUSE_MS);
  }

  count(outcome) {
    this.outcomes[outcome]++;
  }

  /** Records a problem. Under the same seed, the case with this number shows it again. */
  blame(number, what) {
    if (this.wrong.length < WRONG_MAX) this.wrong.push(`${this.name} case ${number}, seed ${this.seed}: ${what}`);
  }
}
