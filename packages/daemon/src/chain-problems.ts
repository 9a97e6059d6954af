/** Tells the operator of the entries of `chains` that this cosigner could not use at its last start or reload. */

import type { Logger } from '@quorumsign/base';
import type { BadChain } from '@quorumsign/home';
import type { BadChainJson } from './status/status-schema.js';

/** Every cosigner gets these texts from every other one. The log has them whole. */
const PROBLEM_CHARACTERS_MAX = 500;

export class ChainProblems {
  readonly #logger: Pick<Logger, 'info' | 'error'>;
  #all: readonly BadChainJson[] = [];

  constructor(logger: Pick<Logger, 'info' | 'error'>) {
    this.#logger = logger;
  }

  get all(): readonly BadChainJson[] {
    return this.#all;
  }

  isUnserved(chainId: string): boolean {
    return this.#all.some((each) => each.chainId === chainId && !each.served);
  }

  /** @param served - the chains that go on with the settings that they had */
  set(bad: readonly BadChain[], served: readonly string[] = []): void {
    const before = this.#all;
    this.#all = bad.map(({ chainId, error }) => {
      const found = {
        chainId,
        served: served.includes(chainId),
        problem: error.message.slice(0, PROBLEM_CHARACTERS_MAX),
      };
      if (!before.some((each) => each.chainId === chainId && each.problem === found.problem))
        this.#logger.error(
          { chainId, reason: error.message },
          found.served ? 'this chain keeps its old settings' : 'this chain is not served',
        );
      return found;
    });
    for (const { chainId } of before)
      if (!bad.some((each) => each.chainId === chainId)) this.#logger.info({ chainId }, 'the bad entry is gone');
  }
}

export function verdictOf({ chainId, served }: Pick<BadChainJson, 'chainId' | 'served'>): string {
  return `${chainId} ${served ? 'keeps its old settings' : 'IS NOT SERVED'}`;
}
