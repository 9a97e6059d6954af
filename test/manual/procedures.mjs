// Says which suite runs each shell block of the README and the tutorial, and the moves from Horcrux and by hand.
// `test/unit/pages.test.ts` fails for a block that has no place here.

import { deepEqual, ok } from 'node:assert/strict';
import { blocksOf, isShell } from '../support/pages.mjs';

export const PROCEDURES = {
  install: { page: 'README.md', section: 'Install', suite: 'installs' },
  realCluster: { page: 'README.md', section: 'A real cluster', suite: 'apply' },
  fromHorcrux: { page: 'docs/move-in.md', section: 'From Horcrux', suite: 'apply' },
  oneMachine: { page: 'docs/tutorial.md', section: 'On one machine', suite: 'manual' },
  moveByHand: { page: 'docs/separate-administrators.md', section: 'A new cluster', suite: 'manual' },
};

/** Whole blocks without their comments, each with its reason. A block that is edited is no longer excused. */
export const NOT_RUN = new Map([
  ['npm run demo\nnpm test', 'Each is a suite of its own.'],
  ['npm ci\nnpm run build', 'They would replace the program under test. The suites install and test run them.'],
  [
    'GOBIN="$PWD/bin" go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.25',
    'It needs the network. support/chain/nodes.mjs installs the same package once.',
  ],
]);

/** @param {string} page */
export function commandsOf(page) {
  return blocksOf(page)
    .filter(isShell)
    .map((block) => ({ ...block, text: block.text.replace(/ {2,}# .*/g, '') }));
}

/** Hands out the blocks of one procedure in the page's order. */
export class Procedure {
  /** @type {string[]} */
  #left;
  #page;

  /**
   * @param {keyof typeof PROCEDURES} name
   * @param {Record<string, string>} [own] - the test's values in place of the page's examples
   */
  constructor(name, own = {}) {
    const { page, section } = PROCEDURES[name];
    this.#page = page;
    this.#left = commandsOf(page)
      .filter((block) => block.section === section && !NOT_RUN.has(block.text))
      .map(({ text }) => Object.entries(own).reduce((made, [from, to]) => made.replaceAll(from, () => to), text));
  }

  /** @param {string} words - a part of the next block, which shows that page and test are at the same step */
  next(words) {
    const text = this.#left.shift();
    ok(text?.includes(words), `${this.#page}: expected a block with "${words}", found: ${text}`);
    return text;
  }

  /** The arguments of the next block, which is one command of ours without quotes. @param {string} command */
  args(command) {
    return this.next(`quorumsign ${command}`).split(/\s+/).slice(1);
  }

  end() {
    deepEqual(this.#left, [], `${this.#page} has blocks that were not run: ${this.#left.join('\n')}`);
  }
}
