/**
 * The views of all chains on the side that signs, kept up by the news. They outlive the thread, so
 * its restart repeats no block and no precommit.
 */

import type { Clock } from '@quorumsign/base';
import type { Block, ChainView, ChainWatchEvents, EndpointView, SeenPrecommit, WatchedChain } from './chain-watch.js';
import { CATCH_UP_MAX } from './reading.js';
import { Recent } from './recent.js';

const TOLD_MAX = 128;
const UNKNOWN = { state: 'unknown', height: undefined, ageMs: 0, problem: undefined } as const;

/** What the reading side tells the side that signs. */
export type News =
  | { readonly kind: 'precommit'; readonly seen: SeenPrecommit }
  | { readonly kind: 'block'; readonly chainId: string; readonly block: Block; readonly isOld: boolean }
  | { readonly kind: 'corrected'; readonly chainId: string; readonly block: Block }
  | { readonly kind: 'restarted'; readonly chainId: string }
  | {
      readonly kind: 'endpoints';
      readonly chainId: string;
      /** Of the last `set` that the reading side knew. */
      readonly serial: number;
      readonly endpoints: readonly EndpointView[];
      readonly blockMs: number | undefined;
      readonly isNeeded?: boolean | undefined;
      readonly hasLooked: boolean;
    };

interface Chain {
  endpoints: readonly EndpointView[];
  /** When the ages in `endpoints` were right. */
  atMs: number;
  blockMs: number | undefined;
  blocks: readonly Block[];
  isNeeded?: boolean | undefined;
  hasLooked: boolean;
  hasNewBlock: boolean;
  readonly told: Recent<string, true>;
}

export class Views {
  readonly #clock: Clock;
  readonly #events: Partial<ChainWatchEvents>;
  #chains = new Map<string, Chain>();
  #serial = 0;

  constructor(clock: Clock, events: Partial<ChainWatchEvents>) {
    this.#clock = clock;
    this.#events = events;
  }

  get haveLooked(): boolean {
    return [...this.#chains.values()].every(({ hasLooked }) => hasLooked);
  }

  /** @returns the serial number that the reading side must get with these chains */
  set(chains: readonly WatchedChain[]): number {
    const atMs = this.#clock.nowMs();
    this.#chains = new Map(
      chains.map(({ chainId, endpoints: wanted }): [string, Chain] => {
        const known = this.view(chainId)?.endpoints ?? [];
        const endpoints = wanted.map(({ name }) => known.find((each) => each.name === name) ?? { name, ...UNKNOWN });
        const fresh = { blockMs: undefined, blocks: [], hasNewBlock: false, told: new Recent<string, true>(TOLD_MAX) };
        return [chainId, { ...(this.#chains.get(chainId) ?? fresh), endpoints, atMs, hasLooked: false }];
      }),
    );
    return ++this.#serial;
  }

  view(chainId: string): ChainView | undefined {
    const chain = this.#chains.get(chainId);
    if (chain === undefined) return undefined;
    const { blockMs, blocks, isNeeded } = chain;
    const sinceMs = this.#clock.nowMs() - chain.atMs;
    const endpoints = chain.endpoints.map((each) => ({ ...each, ageMs: each.ageMs + sinceMs }));
    const last = blocks.at(-1);
    return { chainId, endpoints, blockMs, blocks, isActive: last && last.inclusion !== 'outside', isNeeded };
  }

  /** @param waitedMs - how long the news were on their way */
  take(news: News, waitedMs = 0): void {
    const chain = this.#chains.get(news.kind === 'precommit' ? news.seen.chainId : news.chainId);
    if (chain === undefined) return;
    switch (news.kind) {
      case 'precommit': {
        const id = Buffer.from(news.seen.signature).toString('latin1');
        if (chain.told.has(id)) return;
        chain.told.set(id, true);
        this.#events.precommit?.(news.seen);
        return;
      }
      case 'block':
        if (news.block.height <= (chain.blocks.at(-1)?.height ?? 0n)) return;
        chain.blocks = [...chain.blocks, news.block].slice(-Number(CATCH_UP_MAX));
        // A new thread takes the blocks that were made without one for old ones.
        chain.hasNewBlock ||= !news.isOld;
        this.#events.block?.(news.chainId, news.block, !chain.hasNewBlock);
        return;
      case 'corrected':
        chain.blocks = chain.blocks.map((each) => (each.height === news.block.height ? news.block : each));
        return;
      case 'restarted':
        chain.blocks = [];
        chain.hasNewBlock = false;
        return;
      case 'endpoints':
        if (news.serial !== this.#serial) return;
        chain.blockMs = news.blockMs ?? chain.blockMs;
        chain.isNeeded = news.isNeeded ?? chain.isNeeded;
        chain.hasLooked = news.hasLooked;
        this.#show(news.chainId, chain, news.endpoints, waitedMs);
    }
  }

  /** Nobody reads any endpoint at the moment. */
  failAll(problem: string): void {
    for (const [chainId, chain] of this.#chains) {
      const endpoints = this.view(chainId)?.endpoints ?? [];
      chain.hasLooked = true;
      this.#show(
        chainId,
        chain,
        endpoints.map((each) => ({ ...each, state: 'failing', problem })),
        0,
      );
    }
  }

  #show(chainId: string, chain: Chain, endpoints: readonly EndpointView[], waitedMs: number): void {
    const before = chain.endpoints;
    chain.endpoints = endpoints;
    chain.atMs = this.#clock.nowMs() - waitedMs;
    const differs = ({ height, state, unread }: EndpointView, old: EndpointView | undefined): boolean =>
      height !== old?.height || state !== old?.state || unread !== old?.unread;
    if (endpoints.some((each, index) => differs(each, before[index]))) this.#events.changed?.(chainId);
  }
}
