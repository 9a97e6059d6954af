/**
 * The chains that a running cosigner serves. It keeps the core and the nodes in step with the
 * configuration, at the start and at each reload. One chain's change does not touch the others.
 */

import type { SharedChain } from '@quorumsign/core';
import { chainOfKeyId } from '@quorumsign/sign-state';
import type { CosignerConfig } from './config.js';
import type { CoreHost } from './core-host.js';
import type { CosignerDeps } from './cosigner-interface.js';
import type { NodeEndpoints } from './node-endpoints.js';
import { chainChanges, goneChains, keylessProblem, newChains, reloadProblems } from './reload.js';

type Chain = CosignerConfig['chains'][number];
type Blame = (chainId: string) => void;

export interface ServedChainsDeps extends Pick<CosignerDeps, 'logger' | 'signed' | 'leftOut'> {
  readonly core: Pick<CoreHost, 'ask' | 'input' | 'publicKey' | 'keys' | 'status'>;
  nodes(): Pick<NodeEndpoints, 'set'>;
}

export class ServedChains {
  readonly #deps: ServedChainsDeps;
  #config: CosignerConfig;
  /** Chains whose nodes wait until an operator has confirmed the key. */
  #withWrongKey: readonly string[] = [];

  constructor(config: CosignerConfig, deps: ServedChainsDeps) {
    this.#config = config;
    this.#deps = deps;
  }

  get config(): CosignerConfig {
    return this.#config;
  }

  /** Gives the core the floors. Call it before any peer or node connects. */
  start(): void {
    this.#listChainsInCore();
    for (const chain of this.#config.chains) {
      try {
        this.#begin(chain);
      } catch (error) {
        this.#leaveOut(chain.chainId, error);
      }
    }
  }

  /** As {@link connectNodes}, but a chain whose server cannot listen is left out. */
  async connectNodesAtStart(): Promise<void> {
    const blamed: string[] = [];
    try {
      await this.connectNodes((chainId) => blamed.push(chainId));
    } catch (error) {
      const [chainId] = blamed;
      if (chainId === undefined) throw error;
      this.#leaveOut(chainId, error);
      await this.connectNodesAtStart();
    }
  }

  /**
   * Connects only the nodes of chains that have a key. Other nodes would wait for this cosigner in
   * vain. With the share of another key, a node would be told that key, and would not vote.
   */
  connectNodes(blame?: Blame): Promise<string[]> {
    const wrong = this.#deps.core
      .status()
      .chains.flatMap(({ chainId, pause }) => (pause?.cause === 'wrong-key' ? chainId : []));
    this.#withWrongKey = wrong;
    const keyed = this.#config.chains.filter(({ chainId }) => this.#hasKey(chainId) && !wrong.includes(chainId));
    return this.#deps.nodes().set(keyed, blame);
  }

  async resumed(chainId: string): Promise<void> {
    if (this.#withWrongKey.includes(chainId)) await this.connectNodes();
  }

  /** See `Cosigner.reload`. */
  async reload(config: CosignerConfig, added: readonly SharedChain[], blame: Blame = () => {}): Promise<string[]> {
    const before = this.#config;
    this.#assertReloadable(config, blame);
    const changes = chainChanges(before, config);
    const fresh = newChains(before, config, added);
    try {
      // New chains go to the core first, because their nodes may send requests as soon as they connect.
      for (const chain of fresh) this.#add(chain, blame);
      this.#config = config;
      changes.push(...(await this.connectNodes(blame)));
    } catch (error) {
      this.#config = before;
      for (const chainId of goneChains(config, before)) this.#remove(chainId);
      throw error;
    }
    // Their nodes have gone first. A node takes a denial as final, and would not ask another cosigner.
    for (const chainId of goneChains(before, config)) this.#remove(chainId);
    for (const chain of config.chains) if (!fresh.some(({ chainId }) => chainId === chain.chainId)) this.set(chain);
    this.#listChainsInCore();
    return changes;
  }

  /**
   * Passes a chain's settings to the core.
   *
   * @throws Error if the core refuses them; nothing is changed then
   */
  set(chain: Chain & Partial<SharedChain>): void {
    const { chainId, generatesKey, share, floor } = chain;
    const awaitsKey = generatesKey && share === undefined && !this.#hasKey(chainId);
    const problem = this.#deps.core.ask(
      (core) => (awaitsKey ? core.awaitKey(chain, floor) : core.setChain(chain, floor)),
      undefined,
    );
    if (problem !== undefined) throw new Error(problem);
  }

  #assertReloadable(config: CosignerConfig, blame: Blame): void {
    const hasKey = (chainId: string): boolean => this.#hasKey(chainId);
    const fixed = reloadProblems(this.#config, config);
    if (fixed.length > 0)
      throw new Error(`${fixed.join('; ')}: restart this cosigner to apply it; nothing was changed`);
    for (const chain of config.chains) {
      const problem =
        this.#deps.core.ask((core) => core.floorProblem(chain.floor), undefined) ??
        keylessProblem(this.#config, chain, hasKey);
      if (problem === undefined) continue;
      blame(chain.chainId);
      throw new Error(problem);
    }
  }

  #add(chain: Chain & Partial<SharedChain>, blame: Blame): void {
    const { chainId, generatesKey, share } = chain;
    try {
      const isKeyless = generatesKey && share === undefined && !this.#hasKey(chainId);
      if (isKeyless && this.#deps.core.keys.lastSigned(chainId).height > 0n)
        throw new Error(
          `${this.#config.cosigner} has signed for ${chainId}, and its share is gone; copy it into shares/ from the backup of this home. No other key is made`,
        );
      this.#begin(chain);
    } catch (error) {
      blame(chainOfKeyId(chain.chainId));
      throw error;
    }
  }

  /** What others remember of a chain counts also if the chain is served only after a reload. */
  #begin(chain: Chain & Partial<SharedChain>): void {
    this.set(chain);
    this.recall(chain.chainId);
  }

  recall(chainId: string): void {
    const signed = this.#deps.signed?.get(chainId);
    if (signed === undefined || this.#deps.core.ask((core) => core.remember(signed), true)) return;
    // A chain may have begun again under the same id. The old messages are far above it.
    const reason = `height ${signed.height} is above where ${chainId} can be by now`;
    this.#deps.logger.warn({ chainId, reason }, 'a message that others remember does not count');
  }

  #listChainsInCore(): void {
    const { chains, unserved = [] } = this.#config;
    this.#deps.core.input((core) => core.setListed([...chains.map(({ chainId }) => chainId), ...unserved]));
  }

  #leaveOut(chainId: string, error: unknown): void {
    if (this.#deps.leftOut === undefined) throw error;
    this.#deps.leftOut(chainId, error);
    this.#config = { ...this.#config, chains: this.#config.chains.filter((each) => each.chainId !== chainId) };
    this.#remove(chainId);
  }

  #remove(chainId: string): void {
    this.#deps.core.input((core) => core.removeChain(chainId));
  }

  #hasKey(chainId: string): boolean {
    return this.#deps.core.publicKey(chainId) !== undefined;
  }
}
