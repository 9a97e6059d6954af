/**
 * Finds the height of a next key on the chain.
 *
 * While a node votes at height H, the results of block H - 1 say whether H + 1 has the next key. So
 * the answer is there when the node asks. If it is not, or if no node has voted at H, the request
 * waits briefly for the validator set. That also corrects an endpoint's lie: a node with the wrong
 * key does not vote.
 *
 * Only the requests of nodes start a look. So a cosigner without a node asks no endpoint.
 */

import type { Clock } from '@quorumsign/base';
import { type SwitchRecord, switchHeightOf } from '@quorumsign/home';
import { addressOf } from '@quorumsign/home/keystore';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import type { SwitchLookout } from '../cosigner/node-keys.js';
import { within } from '../waits.js';
import { readUpdates, readValidators } from './read-validators.js';
import type { SwitchHeights } from './switch-heights.js';
import { UPDATE_DELAY } from './switch-words.js';

/** The node asks while it waits out `timeout_commit`, which is 1 s by default. */
export const WAIT_MS_MAX = 400;
/**
 * A node asks once for each height. So the wrong key halts a chain that needs the validator, until the
 * node restarts. There the answer may take this long. The node itself gives up after 3 s.
 */
export const NEEDED_WAIT_MS_MAX = 2000;
/** The endpoint may not have stored the node's last block yet. */
const AGAIN_MS = 120;
const SET_TRIES_MAX = 3;
/** Once at the prevote, and once at the precommit. */
const RESULTS_TRIES_MAX = 2;
/** The watch is this many blocks behind at most. A node that asks for more is not followed. */
const AHEAD_MAX = 10n;
/** A validator set that was read counts for this long. So nobody can flood an endpoint through us. */
const FRESH_MS = 300;

export interface SwitchFinderDeps {
  readonly watch: Pick<ChainWatch, 'view' | 'request'>;
  readonly heights: Pick<SwitchHeights, 'rotationOf' | 'recordOf' | 'found'>;
  readonly clock: Clock;
}

interface Search {
  /** The next key that this is about. */
  readonly key: string;
  /** The last two heights at which nodes have voted, each with whether its block before was read. */
  readonly votes: Map<bigint, { tries: number; isRead: boolean }>;
  isReadingResults: boolean;
  reading: Promise<void> | undefined;
  /** When the last look at the set ended, and the height of that set. */
  last: { readonly atMs: number; readonly height: bigint | undefined } | undefined;
}

export class SwitchFinder implements SwitchLookout {
  readonly #deps: SwitchFinderDeps;
  readonly #searches = new Map<string, Search>();

  constructor(deps: SwitchFinderDeps) {
    this.#deps = deps;
  }

  tip(chainId: string): bigint | undefined {
    const live = this.#deps.watch.view(chainId)?.endpoints.filter(({ state }) => state === 'live') ?? [];
    const set = this.#fresh(this.#searches.get(chainId))?.height;
    const heights = [...live.flatMap(({ height }) => height ?? []), ...(set === undefined ? [] : [set - 1n])];
    return heights.length === 0 ? undefined : heights.reduce((a, b) => (a > b ? a : b));
  }

  voting(chainId: string, height: bigint): void {
    const record = this.#searchedFor(chainId);
    if (record === undefined || height > (this.tip(chainId) ?? height) + AHEAD_MAX) return;
    const search = this.#searchOf(record);
    const vote = search.votes.getOrInsert(height, { tries: 0, isRead: false });
    for (const old of [...search.votes.keys()].slice(0, -2)) search.votes.delete(old);
    const isOver = hasSwitched(record, height + 1n);
    if (isOver || height < 2n || vote.isRead || vote.tries >= RESULTS_TRIES_MAX || search.isReadingResults) return;
    vote.tries++;
    search.isReadingResults = true;
    void readUpdates(this.#deps.watch, chainId, height - 1n).then((updates) => {
      search.isReadingResults = false;
      vote.isRead = updates !== undefined;
      if (updates?.keys.includes(search.key)) this.#found(record, height - 1n + UPDATE_DELAY, 'next', updates.endpoint);
    });
  }

  async look(chainId: string, height: bigint): Promise<void> {
    const record = this.#searchedFor(chainId);
    if (record === undefined) return;
    const search = this.#searchOf(record);
    const vote = search.votes.get(height - 1n);
    if (vote !== undefined && (vote.isRead || hasSwitched(record, height))) return;
    const fresh = this.#fresh(search);
    // With short blocks, the set that was just read may be that of the height before.
    if (fresh !== undefined && !(vote !== undefined && fresh.height === height - 1n)) return;
    search.reading ??= this.#readSet(record, height).then((found) => {
      search.last = { atMs: this.#deps.clock.nowMs(), height: found };
      search.reading = undefined;
    });
    await within(this.#deps.clock, waitMsMax(this.#deps.watch.view(chainId)?.isNeeded), search.reading);
  }

  /** @returns the height of the last set that was read */
  async #readSet(record: SwitchRecord, wanted: bigint): Promise<bigint | undefined> {
    const { chainId, key } = record;
    const next = addressOf(Buffer.from(key, 'base64'));
    for (let tries = 1; ; tries++) {
      const set = await readValidators(this.#deps.watch, chainId, next);
      const old = this.#deps.heights.rotationOf(chainId)?.oldKey;
      if (set === undefined || old === undefined) return undefined;
      // A set with neither key says nothing: the validator is jailed, or not among the largest.
      if (set.addresses.has(next)) this.#found(record, set.height, 'next', set.endpoint);
      else if (set.addresses.has(addressOf(old))) this.#found(record, set.height, 'old', set.endpoint);
      if (set.height >= wanted || tries === SET_TRIES_MAX) return set.height;
      await new Promise<void>((resolve) => this.#deps.clock.setTimer(AGAIN_MS, resolve));
    }
  }

  /** The answer may come when the chain has another next key. */
  #found({ chainId, key }: SwitchRecord, height: bigint, which: 'old' | 'next', endpoint: string): void {
    if (this.#deps.heights.recordOf(chainId)?.key === key) this.#deps.heights.found(chainId, height, which, endpoint);
  }

  /** Undefined if an operator has given the height, or if no endpoint can be asked. */
  #searchedFor(chainId: string): SwitchRecord | undefined {
    const endpoints = this.#deps.watch.view(chainId)?.endpoints ?? [];
    if (!endpoints.some(({ state }) => state === 'live' || state === 'stale' || state === 'unknown')) return undefined;
    const record = this.#deps.heights.recordOf(chainId);
    return record?.given.height === null ? record : undefined;
  }

  #searchOf({ chainId, key }: SwitchRecord): Search {
    const known = this.#searches.get(chainId);
    if (known?.key === key) return known;
    const search: Search = { key, votes: new Map(), isReadingResults: false, reading: undefined, last: undefined };
    this.#searches.set(chainId, search);
    return search;
  }

  #fresh(search: Search | undefined): Search['last'] {
    const last = search?.last;
    return last !== undefined && this.#deps.clock.nowMs() - last.atMs < FRESH_MS ? last : undefined;
  }
}

export function waitMsMax(isNeeded: boolean | undefined): number {
  return isNeeded === true ? NEEDED_WAIT_MS_MAX : WAIT_MS_MAX;
}

function hasSwitched(record: SwitchRecord, height: bigint): boolean {
  const from = switchHeightOf(record);
  return from !== undefined && from <= height;
}
