/** The reading side of the watch: all chains. It runs in the thread, and takes time and endpoints as parameters. */

import { ChainReader, type ChainReaderDeps } from './chain-reader.js';
import type { Block, CommitAnswer, RpcAnswer, RpcParams, WatchedChain } from './chain-watch.js';
import { readBlock, readCommit, request } from './questions.js';

const TICK_MS = 500;

export class Watcher {
  readonly #deps: ChainReaderDeps;
  readonly #chains = new Map<string, ChainReader>();

  constructor(deps: ChainReaderDeps) {
    this.#deps = deps;
    this.#tick();
  }

  /** @param serial - comes back in the news */
  set(chains: readonly WatchedChain[], serial: number): void {
    for (const [chainId, reader] of this.#chains) {
      if (chains.some((each) => each.chainId === chainId)) continue;
      reader.close();
      this.#chains.delete(chainId);
    }
    for (const chain of chains) {
      const reader = this.#chains.getOrInsertComputed(chain.chainId, (id) => new ChainReader(id, this.#deps));
      reader.set(chain, serial);
    }
  }

  request(chainId: string, method: string, params: RpcParams): Promise<RpcAnswer> {
    return request(this.#chains.get(chainId)?.askable() ?? [], method, params, this.#deps.clock);
  }

  async readBlock(chainId: string, height: bigint): Promise<Block | { readonly problem: string }> {
    const chain = this.#chains.get(chainId);
    if (chain?.hasKeys === false) return { problem: `this cosigner has no key of ${chainId} yet` };
    return await readBlock(chain?.askable(true) ?? [], height);
  }

  async readCommit(chainId: string, endpoint: string, height?: bigint): Promise<CommitAnswer> {
    const chain = this.#chains.get(chainId);
    // Without a key, every commit would look unsigned.
    if (chain?.hasKeys === false) return { problem: `this cosigner has no key of ${chainId} yet` };
    const source = chain?.sources.find((each) => each.endpoint.name === endpoint);
    return source === undefined
      ? { problem: 'it is not in the configuration' }
      : await readCommit(source.reader, height);
  }

  #tick(): void {
    this.#deps.clock.setTimer(TICK_MS, () => this.#tick());
    for (const chain of this.#chains.values()) chain.tick();
  }
}
