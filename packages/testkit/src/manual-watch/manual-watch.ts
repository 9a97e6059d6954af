/** A watch in memory that a test drives by hand. It verifies nothing, and asks nobody. */

import type {
  Block,
  ChainView,
  ChainWatch,
  ChainWatchEvents,
  CommitAnswer,
  EndpointView,
  Inclusion,
  RpcAnswer,
  RpcParams,
  SeenPrecommit,
  WatchedChain,
} from '@quorumsign/daemon/chain-watch';

const UNKNOWN = { state: 'unknown', height: undefined, ageMs: 0, problem: undefined } as const;

export class ManualChainWatch implements ChainWatch {
  /** What was last given to {@link set}. */
  chains: readonly WatchedChain[] = [];
  /** Answers {@link request}. */
  onRequest: (chainId: string, method: string, params: RpcParams) => RpcAnswer = () => ({
    problem: 'no RPC endpoint answers',
  });
  readonly #events: Partial<ChainWatchEvents>;
  readonly #views = new Map<string, ChainView>();

  constructor(events: Partial<ChainWatchEvents> = {}) {
    this.#events = events;
  }

  set(chains: readonly WatchedChain[]): void {
    this.chains = chains;
    const watched = chains.filter(({ endpoints }) => endpoints.length > 0);
    for (const chainId of this.#views.keys())
      if (!watched.some((each) => each.chainId === chainId)) this.#views.delete(chainId);
    for (const { chainId, endpoints } of watched) {
      const known = this.#viewOf(chainId).endpoints;
      this.#change(chainId, {
        endpoints: endpoints.map(({ name }) => known.find((each) => each.name === name) ?? { name, ...UNKNOWN }),
      });
    }
  }

  /** Changes an endpoint, or adds it. */
  showEndpoint(chainId: string, change: Partial<EndpointView> & Pick<EndpointView, 'name'>): void {
    const known = this.#viewOf(chainId).endpoints;
    const all = known.some(({ name }) => name === change.name) ? known : [...known, { ...UNKNOWN, ...change }];
    this.#change(chainId, {
      endpoints: all.map((each) => (each.name === change.name ? { ...each, ...change } : each)),
    });
    this.#events.changed?.(chainId);
  }

  showBlock(chainId: string, height: bigint, inclusion: Inclusion, isOld = false): void {
    const blocks = [...this.#viewOf(chainId).blocks, { height, inclusion }].slice(-100);
    this.#change(chainId, { blocks, isActive: inclusion !== 'outside' });
    this.#events.block?.(chainId, { height, inclusion }, isOld);
  }

  showBlockMs(chainId: string, blockMs: number): void {
    this.#change(chainId, { blockMs });
  }

  showNeeded(chainId: string, isNeeded: boolean): void {
    this.#change(chainId, { isNeeded });
  }

  showPrecommit(seen: SeenPrecommit): void {
    this.#events.precommit?.(seen);
  }

  view(chainId: string): ChainView | undefined {
    return this.#views.get(chainId);
  }

  async firstLook(): Promise<void> {}

  async blockAt(chainId: string, height: bigint): Promise<Block | { readonly problem: string }> {
    const block = this.view(chainId)?.blocks.find((each) => each.height === height);
    return block ?? { problem: `no RPC endpoint has the commit of height ${height}` };
  }

  async request(chainId: string, method: string, params: RpcParams): Promise<RpcAnswer> {
    return this.onRequest(chainId, method, params);
  }

  async readCommit(): Promise<CommitAnswer> {
    return { problem: 'it does not answer' };
  }

  async stop(): Promise<void> {}

  #viewOf(chainId: string): ChainView {
    return this.#views.get(chainId) ?? { chainId, endpoints: [], blockMs: undefined, blocks: [], isActive: undefined };
  }

  #change(chainId: string, change: Partial<ChainView>): void {
    this.#views.set(chainId, { ...this.#viewOf(chainId), ...change });
  }
}
