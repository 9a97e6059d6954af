/**
 * The watch over real endpoints. One thread reads them all, so no answer, however long or wrong,
 * delays a signature. The thread runs only while a chain has endpoints, and starts again if it dies.
 */

import { isDeepStrictEqual } from 'node:util';
import { sleepAmong } from '../waits.js';
import type {
  Block,
  ChainView,
  ChainWatch,
  ChainWatchEvents,
  CommitAnswer,
  RpcAnswer,
  RpcParams,
  WatchedChain,
} from './chain-watch.js';
import type { AnswerTo, Questions } from './thread/messages.js';
import { WatchThread, type WatchThreadDeps } from './thread/watch-thread.js';
import { Views } from './views.js';

const CALL_MS_MAX = 10_000;
const RECHECK_MS_MAX = 3000;
const AGAIN_MS_MIN = 1000;
const AGAIN_MS_MAX = 30_000;

export interface RpcWatchDeps extends Pick<WatchThreadDeps, 'clock' | 'logger' | 'addressBook' | 'started'> {
  readonly events: Partial<ChainWatchEvents>;
}

export class RpcWatch implements ChainWatch {
  readonly #deps: RpcWatchDeps;
  readonly #views: Views;
  readonly #lookers = new Set<() => void>();
  #chains: readonly WatchedChain[] = [];
  #thread: WatchThread | undefined;
  #stopping: Promise<unknown> = Promise.resolve();
  /** Undefined if no further start is planned. */
  #cancelStart: (() => void) | undefined;
  #againMs = AGAIN_MS_MIN;
  #isStopped = false;

  constructor(deps: RpcWatchDeps) {
    this.#deps = deps;
    this.#views = new Views(deps.clock, deps.events);
  }

  set(all: readonly WatchedChain[]): void {
    const chains = all.filter(({ endpoints }) => endpoints.length > 0);
    if (this.#isStopped || isDeepStrictEqual(chains, this.#chains)) return;
    const dropped = this.#chains.filter(({ chainId }) => !chains.some((each) => each.chainId === chainId));
    this.#chains = chains;
    this.#apply();
    for (const { chainId } of dropped) this.#deps.events.changed?.(chainId);
  }

  view(chainId: string): ChainView | undefined {
    return this.#views.view(chainId);
  }

  firstLook(msMax: number): Promise<void> {
    if (this.#views.haveLooked) return Promise.resolve();
    return sleepAmong(this.#deps.clock, msMax, this.#lookers);
  }

  async blockAt(chainId: string, height: bigint): Promise<Block | { readonly problem: string }> {
    const known = rememberedBlock(this.view(chainId), height);
    const read = await this.#call('readBlock', [chainId, height], known && RECHECK_MS_MAX);
    // After a rollback the chain has other blocks at the heights in memory.
    return known !== undefined && ('problem' in read || read.inclusion === known.inclusion) ? known : read;
  }

  request(chainId: string, method: string, params: RpcParams): Promise<RpcAnswer> {
    return this.#call('request', [chainId, method, params]);
  }

  readCommit(chainId: string, endpoint: string, height?: bigint): Promise<CommitAnswer> {
    return this.#call('readCommit', [chainId, endpoint, height]);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#chains = [];
    this.#apply();
    await this.#stopping;
  }

  async #call<Name extends keyof Questions>(
    name: Name,
    args: Parameters<Questions[Name]>,
    msMax: number = CALL_MS_MAX,
  ): Promise<AnswerTo<Name> | { readonly problem: string }> {
    const [chainId] = args;
    if (this.view(chainId) === undefined) return { problem: `${chainId} has no rpc in quorumsign.yaml` };
    return (await this.#thread?.call(name, args, msMax)) ?? { problem: 'the RPC endpoints do not answer in time' };
  }

  #apply(): void {
    const chains = this.#chains;
    const serial = this.#views.set(chains);
    this.#cancelStart?.();
    this.#cancelStart = undefined;
    if (chains.length === 0) {
      this.#stopping = Promise.all([this.#stopping, this.#thread?.stop()]);
      this.#thread = undefined;
      this.#wakeLookers();
      return;
    }
    this.#thread ??= this.#start();
    this.#thread.tell({ kind: 'set', chains, serial });
  }

  #start(): WatchThread {
    const { clock, logger } = this.#deps;
    const startedMs = clock.nowMs();
    return new WatchThread({
      ...this.#deps,
      news: (news, waitedMs) => {
        this.#views.take(news, waitedMs);
        this.#wakeLookers();
      },
      died: (reason) => {
        if (clock.nowMs() - startedMs > AGAIN_MS_MAX) this.#againMs = AGAIN_MS_MIN;
        logger.error(
          { reason },
          'the thread that reads the RPC endpoints has ended; it starts again, and signing goes on',
        );
        this.#thread = undefined;
        this.#cancelStart = clock.setTimer(this.#againMs, () => this.#apply());
        this.#againMs = Math.min(AGAIN_MS_MAX, 2 * this.#againMs);
        this.#views.failAll(`the thread that reads it has ended (${reason}), and starts again`);
        this.#wakeLookers();
      },
    });
  }

  #wakeLookers(): void {
    if (this.#lookers.size > 0 && this.#views.haveLooked) for (const end of this.#lookers) end();
  }
}

/** Undefined also if no endpoint is past that height any more. */
function rememberedBlock(view: ChainView | undefined, height: bigint): Block | undefined {
  const isPassed = view?.endpoints.some((each) => (each.height ?? 0n) > height);
  return isPassed ? view?.blocks.find((each) => each.height === height) : undefined;
}
