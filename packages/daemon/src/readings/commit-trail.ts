/**
 * Reads the commits of one endpoint during a wait for quiet. It asks the endpoint itself, because the
 * reports of a cosigner that polls it lack the headers' times.
 */

import type { Clock } from '@quorumsign/base';
import type { DatedHeight, QuietCommit, QuietEndpoint } from '@quorumsign/core';
import type { ChainWatch, CommitAnswer } from '../chain-watch/chain-watch.js';

/** The longest gap that lengthens the wait, and the most quiet blocks that are needed. */
const READ_BACK = 20n;
const COMMITS_MAX = 128;
const READS_AT_ONCE = 5;
/** Behind a load balancer, the next request may reach a node that has the commit. */
const TRIES = 3;
/** An endpoint that lacks a commit for this many looks in a row is not waited for. */
const LACKING_LOOKS_MAX = 3;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 1000;

export interface TrailDeps {
  readonly watch: Pick<ChainWatch, 'view' | 'readCommit'>;
  readonly clock: Clock;
  now(): Date;
}

export class CommitTrail {
  readonly name: string;
  /** Undefined until the endpoint has answered. */
  shown: QuietEndpoint | undefined;
  problem: string | undefined;
  readonly #chainId: string;
  readonly #deps: TrailDeps;
  #commits: QuietCommit[] = [];
  #seenSigned: DatedHeight | undefined;
  /** Lower heights only tell of gaps. They may be pruned, so only the first look asks for them. */
  #firstTip: bigint | undefined;
  #lackingLooks = 0;
  #isLooking = false;
  #dueMs = Number.NEGATIVE_INFINITY;

  constructor({ chainId, name }: { readonly chainId: string; readonly name: string }, deps: TrailDeps) {
    this.name = name;
    this.#chainId = chainId;
    this.#deps = deps;
  }

  /** Does nothing unless a look is due. It never rejects. */
  async look(): Promise<void> {
    const { clock, watch } = this.#deps;
    if (this.#isLooking || clock.nowMs() < this.#dueMs) return;
    this.#isLooking = true;
    const blockMs = watch.view(this.#chainId)?.blockMs ?? 0;
    this.#dueMs = clock.nowMs() + Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, blockMs / 2));
    const newest = await this.#read();
    if ('problem' in newest) {
      this.problem = newest.problem;
      this.shown &&= { ...this.shown, isDown: true };
    } else await this.#follow(newest);
    this.#isLooking = false;
  }

  async #follow(newest: DatedHeight): Promise<void> {
    const { name, shown } = this;
    const aheadMs = Math.max(shown?.aheadMs ?? 0, newest.timeMs - this.#deps.now().getTime());
    const tip = shown !== undefined && shown.tip.height > newest.height ? shown.tip : newest;
    const unread = this.#unread(tip.height);
    for (let mayGoOn = true; mayGoOn && unread.length > 0;) {
      const reads = unread.splice(0, READS_AT_ONCE).map((height) => this.#readCanonical(height));
      mayGoOn = (await Promise.all(reads)).includes(true);
    }
    this.#firstTip ??= tip.height;
    const [lacking] = this.#unread(tip.height);
    this.#lackingLooks = lacking === undefined ? 0 : this.#lackingLooks + 1;
    const isDown = this.#lackingLooks >= LACKING_LOOKS_MAX;
    this.problem = isDown ? `it does not give the canonical commit of height ${lacking}` : undefined;
    this.shown = { name, tip, commits: this.#commits, seenSigned: this.#seenSigned, aheadMs, isDown };
  }

  /** Newest first. */
  #unread(tip: bigint): bigint[] {
    const known = this.#firstTip === undefined ? this.#deps.watch.view(this.#chainId)?.blocks : this.#commits;
    const unread: bigint[] = [];
    for (let height = tip - 1n; height >= tip - READ_BACK && height >= (this.#firstTip ?? 1n); height--)
      if (!known?.some((each) => each.height === height)) unread.push(height);
    return unread;
  }

  /** @returns whether it was read */
  async #readCanonical(height: bigint): Promise<boolean> {
    for (let left = TRIES; left > 0; left--) {
      const commit = await this.#read(height);
      if ('problem' in commit) {
        if (commit.retryMs !== undefined) return false;
      } else if (commit.isCanonical) {
        this.#commits = [...this.#commits, commit].slice(-COMMITS_MAX);
        return true;
      }
    }
    return false;
  }

  async #read(height?: bigint): Promise<CommitAnswer> {
    const { clock, watch } = this.#deps;
    const commit = await watch.readCommit(this.#chainId, this.name, height);
    if ('problem' in commit) this.#dueMs = Math.max(this.#dueMs, clock.nowMs() + (commit.retryMs ?? 0));
    else if (commit.isSigned && commit.height > (this.#seenSigned?.height ?? 0n)) this.#seenSigned = commit;
    return commit;
  }
}
