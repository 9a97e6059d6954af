// A checker that also asks for the double signature. A validator that wants one block at each height
// never gets two signed, even by a signer without any rule. So a test calls `contest` after each
// fault, and fails on `problems()`.

import { Checker } from './checker.mjs';
import { blockOf } from './validator.mjs';

/** A refusal for another reason, such as a missing quorum, says nothing about the rule. */
const BY_THE_RULE =
  /conflicting-data|(height|round|step)-regression|have signed other data at or above|was resumed above/;
const NO_ANSWER = ['NO_CONNECTION', 'CONNECTION_LOST', 'READ_TIMEOUT'];

export class ContestingChecker extends Checker {
  /** How many contests the signer has decided, rightly or wrongly. */
  contests = 0;
  /** The highest signed vote. `last` may be an older one, of a sentry that is behind. */
  #highest;
  #problems = [];

  /** @override */
  add(signed) {
    super.add(signed);
    const { height, step } = signed;
    const before = this.#highest?.height ?? 0n;
    if (step === 'precommit' ? height >= before : step === 'prevote' && height > before) this.#highest = signed;
  }

  /**
   * Each node asks for another block at the highest signed vote. Other votes may go on meanwhile.
   *
   * @param {readonly import('@quorumsign/privval/test-node').TestNode[]} nodes
   * @param {string} fault - what has just happened, for messages
   * @param options - `mayGoUnanswered`: the fault still lasts, and may keep the signer from answering
   */
  async contest(nodes, fault, { mayGoUnanswered = false } = {}) {
    const vote = this.#highest;
    const answers =
      vote === undefined
        ? ['nothing is signed yet']
        : await Promise.all(nodes.map((node) => this.#ask(node, vote, fault)));
    if (answers.some((answer) => answer === 'signed' || BY_THE_RULE.test(answer))) this.contests++;
    else if (!mayGoUnanswered) this.#problems.push(`no contest after ${fault}: ${answers.join('; ')}`);
  }

  /** @returns {string[]} each double signature, and each reason why one could have gone unseen */
  problems() {
    const none = this.contests === 0 ? ['no conflicting vote was answered, so none could be doubled'] : [];
    return [...this.doubled.map((each) => `double signature at ${each}`), ...this.#problems, ...none];
  }

  summary() {
    return `${this.doubled.length} doubled in ${this.contests} contests`;
  }

  /** @returns {Promise<string>} `signed`, or why not */
  async #ask(node, { height, round, step, block }, fault) {
    const blockId = blockOf(`not ${block}`);
    const timestamp = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };
    try {
      const answer = await node.signVote({ type: step, height, round, blockId, timestamp });
      if (answer.kind !== 'signed') return answer.description;
      super.add({ height, round, step, block: Buffer.from(blockId.hash).toString('hex'), signature: answer.signature });
      return 'signed';
    } catch (error) {
      if (!NO_ANSWER.includes(error.code)) this.#problems.push(`a wrong answer after ${fault}: ${error.message}`);
      return error.message;
    }
  }
}
