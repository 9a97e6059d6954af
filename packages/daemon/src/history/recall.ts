/** What Redis remembers above the marks in the store. A question stays open until Redis has answered it. */

import type { Logger } from '@quorumsign/base';
import { messageOf } from '@quorumsign/base';
import type { KeyShareSet } from '@quorumsign/core';
import type { MarkRecord } from '@quorumsign/sign-state';

type Chains = KeyShareSet['chains'];
/** Rejects if Redis does not answer soon. */
type Read = (chains: Chains) => Promise<ReadonlyMap<string, MarkRecord>>;

export class Recall {
  /** By chain. The cosigner reads it whenever it takes up a chain. */
  readonly signed: Map<string, MarkRecord> = new Map();
  readonly #read: Read;
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #open = new Map<string, Chains[number]>();

  constructor(read: Read, logger: Pick<Logger, 'warn'>) {
    this.#read = read;
    this.#logger = logger;
  }

  /** Call it before these chains are signed. */
  async ask(chains: Chains): Promise<void> {
    const reason = await this.#try(chains);
    if (reason !== undefined)
      this.#logger.warn({ reason }, 'Redis does not say what was signed; only the store of this cosigner counts');
  }

  /** @returns whether an answer has come that was missing */
  async askAgain(): Promise<boolean> {
    const chains = [...this.#open.values()];
    this.#open.clear();
    return chains.length > 0 && (await this.#try(chains)) === undefined;
  }

  /** @returns why there is no answer */
  async #try(chains: Chains): Promise<string | undefined> {
    try {
      for (const [chainId, mark] of await this.#read(chains)) this.signed.set(chainId, mark);
      return undefined;
    } catch (error) {
      for (const chain of chains) this.#open.set(chain.chainId, chain);
      return messageOf(error);
    }
  }
}
