/** Passes what the endpoints show on to the cosigner, which judges it. */

import { setTimeout as sleep } from 'node:timers/promises';
import { type CommitShown, LookBack } from '@quorumsign/core';
import type { ChainWatch, ChainWatchEvents, SeenPrecommit, WatchedChain } from '../chain-watch/chain-watch.js';
import type { ReadingsSink } from '../cosigner/cosigner-interface.js';
import type { CosignerStatus } from '../cosigner/cosigner-status.js';
import { readingsOf } from './live-readings.js';

/** An endpoint that hangs delays this cosigner's nodes for so long. One that refuses the connection does not. */
const FIRST_LOOK_MS_MAX = 5000;
/** Each of 8 endpoints shows its last 20 commits at first. */
const EARLY_MAX = 256;

type Watch = Pick<ChainWatch, 'view' | 'firstLook' | 'readCommit'>;

/** What the endpoints show of chains that the cosigner does not have yet, and would ignore. */
export interface LookAhead {
  /** Passes it on. Call it each time that the cosigner is given the chains. */
  show(): void;
  end(): void;
}

export class Evidence implements Pick<ChainWatchEvents, 'precommit' | 'changed'> {
  readonly #cosigner: ReadingsSink;
  readonly #watch: Watch;
  /**
   * By chain, while an endpoint has not answered yet. That one may show that the chain has begun
   * again, and that these precommits are of the old one.
   */
  readonly #early = new Map<string, SeenPrecommit[]>();
  /** The chains of a look ahead. Their precommits wait too. */
  #held: readonly string[] = [];
  /** These chains may be signed by now, so a silent endpoint holds none of their precommits back. */
  readonly #looked = new Set<string>();
  readonly #lookBacks = new Map<string, LookBack>();

  constructor(cosigner: ReadingsSink, watch: Watch) {
    this.#cosigner = cosigner;
    this.#watch = watch;
  }

  precommit(seen: SeenPrecommit): void {
    const { chainId } = seen;
    this.#early.set(chainId, [...(this.#early.get(chainId) ?? []), seen].slice(-EARLY_MAX));
    if (this.#haveAnswered(chainId)) this.#passOn(chainId);
  }

  changed(chainId: string): void {
    const view = this.#watch.view(chainId);
    // Without endpoints, this ends its searches.
    this.#lookBackOf(chainId).polled(view?.endpoints ?? []);
    // It may remember a halt, during which the core refuses no old height. No endpoint is left to end that.
    if (view === undefined) this.#lookBacks.delete(chainId);
    this.#cosigner.heightsSeen(chainId, { ...readingsOf(view), coverage: this.#lookBackOf(chainId).coverage });
    if (this.#haveAnswered(chainId)) this.#passOn(chainId);
  }

  lookBack(chainId: string, height: bigint): void {
    this.#lookBackOf(chainId).want(height);
  }

  /** Another signer may have had the chains while this cosigner was down. So it first sees what they show. */
  async lookBeforeSigning({ chains }: Pick<CosignerStatus, 'chains'>): Promise<void> {
    const watched = chains.filter(({ chainId }) => this.#watch.view(chainId) !== undefined);
    if (watched.length === 0) return;
    const looked = this.#watch.firstLook(FIRST_LOOK_MS_MAX).then(() => {
      for (const { chainId } of watched) {
        this.#looked.add(chainId);
        this.#passOn(chainId);
      }
    });
    if (watched.some(({ pause }) => pause === undefined)) await looked;
  }

  /** The same for a reload. @param watch - begins to watch these chains; its result ends that */
  async lookAhead(
    chains: readonly WatchedChain[],
    watch: (chains: readonly WatchedChain[]) => () => void,
  ): Promise<LookAhead> {
    const chainIds = chains.map(({ chainId }) => chainId);
    const shown = new Set<SeenPrecommit>();
    this.#held = chainIds;
    const endWatch = watch(chains);
    if (chains.length > 0) await this.#watch.firstLook(FIRST_LOOK_MS_MAX);
    return {
      show: () => {
        for (const chainId of chainIds) {
          this.changed(chainId);
          for (const seen of this.#early.get(chainId) ?? []) {
            shown.add(seen);
            this.#cosigner.precommitSeen(seen.signBytes, seen.signature);
          }
        }
      },
      end: () => {
        this.#held = [];
        endWatch();
        for (const chainId of chainIds) {
          this.#looked.add(chainId);
          this.#early.set(chainId, this.#early.get(chainId)?.filter((seen) => !shown.has(seen)) ?? []);
          this.changed(chainId);
        }
      },
    };
  }

  #lookBackOf(chainId: string): LookBack {
    const create = (): LookBack =>
      new LookBack({
        nowMs: () => performance.now(),
        read: (endpoint, height, done) => void this.#readCommit(chainId, endpoint, height).then(done),
        changed: () => this.changed(chainId),
      });
    return this.#lookBacks.getOrInsertComputed(chainId, create);
  }

  async #readCommit(chainId: string, endpoint: string, height: bigint | undefined): Promise<CommitShown> {
    const commit = await this.#watch.readCommit(chainId, endpoint, height);
    if ('problem' in commit)
      return commit.retryMs === undefined ? 'missing' : await sleep(commit.retryMs, 'later' as const, { ref: false });
    for (const { signBytes, signature } of commit.precommits ?? []) this.#cosigner.precommitSeen(signBytes, signature);
    if (commit.isSigned) return 'signed';
    // The newest commit may lack a third of the votes.
    return height === undefined && commit.height > 1n
      ? await this.#readCommit(chainId, endpoint, commit.height - 1n)
      : 'unsigned';
  }

  #haveAnswered(chainId: string): boolean {
    if (this.#looked.has(chainId)) return true;
    return (this.#watch.view(chainId)?.endpoints ?? []).every(({ state }) => state !== 'unknown');
  }

  #passOn(chainId: string): void {
    if (this.#held.includes(chainId)) return;
    const waiting = this.#early.get(chainId) ?? [];
    this.#early.delete(chainId);
    for (const { signBytes, signature } of waiting) this.#cosigner.precommitSeen(signBytes, signature);
  }
}
