/**
 * The entries of `chains` that a start or a reload cannot use. One of them must not cost the other
 * chains their votes. So the checks of one chain report here, and the work goes on without it. When
 * no good entry is left, the problem is thrown like any other.
 */

import { isProblem } from '@quorumsign/base';
import { FrostError } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';

export interface BadChain {
  /** `chains.3` for an entry whose id cannot be read. */
  readonly chainId: string;
  readonly error: Error;
}

export class BadChains {
  readonly #good: Set<string>;
  readonly #bad = new Map<string, Error>();
  readonly #unlisted = new Map<string, Error>();

  /** @param good - the ids of the entries that are valid. @param bad - the other entries */
  constructor(good: readonly string[], bad: readonly BadChain[] = []) {
    this.#good = new Set(good);
    for (const { chainId, error } of bad) this.#bad.set(chainId, error);
  }

  /** Each with its first problem. */
  get all(): BadChain[] {
    return [...this.#bad].map(([chainId, error]) => ({ chainId, error }));
  }

  /** Key shares that cannot be used, and whose chains have no entry. */
  get unlisted(): BadChain[] {
    return [...this.#unlisted].map(([chainId, error]) => ({ chainId, error }));
  }

  has(keyId: string): boolean {
    return this.#bad.has(chainOfKeyId(keyId));
  }

  /**
   * @param keyId - a chain id, or the id of its next key
   * @throws the error, if this was the last good entry
   */
  add(keyId: string, error: unknown): void {
    const chainId = chainOfKeyId(keyId);
    if (!(error instanceof Error)) throw error;
    if (this.#bad.has(chainId)) return;
    if (!this.#good.has(chainId)) {
      this.#unlisted.set(chainId, error);
      return;
    }
    if (this.#good.size === 1) throw error;
    this.#good.delete(chainId);
    this.#bad.set(chainId, error);
  }

  /** The same configuration with only its good entries. */
  without<T extends { readonly chains: readonly { readonly chainId: string }[] }>(config: T): T {
    return { ...config, chains: config.chains.filter(({ chainId }) => !this.#bad.has(chainId)) };
  }
}

/**
 * Does work that concerns one chain.
 *
 * @param bad - takes a problem of its files or ports. Undefined: every problem is thrown
 * @returns undefined after such a problem
 */
export async function forChain<T>(
  bad: BadChains | undefined,
  keyId: string,
  work: () => Promise<T>,
): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    const isKnown = isProblem(error, 'command', 'key', 'certificate', 'socket') || error instanceof FrostError;
    if (bad === undefined || !isKnown) throw error;
    bad.add(keyId, error);
    return undefined;
  }
}
