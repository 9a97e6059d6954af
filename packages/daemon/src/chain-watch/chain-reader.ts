/** One watched chain: its endpoints, its verdicts, and the news about both. */

import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@quorumsign/base';
import type { EndpointView, WatchedChain } from './chain-watch.js';
import { Ledger, speakers } from './ledger.js';
import type { Asked } from './questions.js';
import { type CommitReading, isUsable, type Reading, unreadOf } from './reading.js';
import { Recent } from './recent.js';
import { Source, type SourceDeps } from './source.js';
import { TroubleLog } from './trouble-log.js';
import { ValidatorKeys } from './validator-keys.js';
import type { News } from './views.js';
import { VotingPower } from './voting-power.js';

const TOLD_MAX = 512;

export interface ChainReaderDeps extends Omit<SourceDeps, 'found' | 'changed'> {
  readonly logger: Logger;
  tell(news: News): void;
}

export class ChainReader {
  readonly #chainId: string;
  readonly #deps: ChainReaderDeps;
  readonly #ledger: Ledger;
  readonly #told = new Recent<string, true>(TOLD_MAX);
  #logs = new Map<Source, TroubleLog>();
  #keys: ValidatorKeys;
  #power: VotingPower;
  #serial = 0;
  #shown = '';

  constructor(chainId: string, deps: ChainReaderDeps) {
    const { clock, wallMs, tell } = deps;
    this.#chainId = chainId;
    this.#deps = deps;
    this.#keys = new ValidatorKeys(chainId, []);
    this.#power = new VotingPower(clock);
    this.#ledger = new Ledger({
      clock,
      wallMs,
      block: (block, isOld) => tell({ kind: 'block', chainId, block, isOld }),
      corrected: (block) => tell({ kind: 'corrected', chainId, block }),
      restarted: () => tell({ kind: 'restarted', chainId }),
    });
  }

  get sources(): Source[] {
    return [...this.#logs.keys()];
  }

  get hasKeys(): boolean {
    return this.#keys.byAddress.size > 0;
  }

  set({ endpoints, publicKeys }: WatchedChain, serial: number): void {
    const before = this.#logs;
    const kept = endpoints.map((endpoint) => [...before].find(([each]) => isDeepStrictEqual(each.endpoint, endpoint)));
    for (const source of before.keys()) if (!kept.some((each) => each?.[0] === source)) source.close();
    const keys = new ValidatorKeys(this.#chainId, publicKeys);
    if (!isDeepStrictEqual(keys.addresses, this.#keys.addresses)) {
      const readsBack = !keys.addresses.some((address) => this.#keys.byAddress.has(address));
      this.#keys = keys;
      this.#power = new VotingPower(this.#deps.clock);
      for (const each of kept) each?.[0].setKeys(keys, readsBack);
    }
    const deps: SourceDeps = {
      ...this.#deps,
      found: (commit, endpoint) => this.#found(commit, endpoint),
      changed: () => this.tick(),
    };
    this.#logs = new Map(
      endpoints.map(
        (endpoint, index) =>
          kept[index] ?? [
            new Source(endpoint, this.#keys, deps),
            new TroubleLog(this.#deps, { chainId: this.#chainId, endpoint: endpoint.name }),
          ],
      ),
    );
    this.#serial = serial;
    this.tick();
  }

  /** Draws the conclusions from whatever has come, and from the time that has passed. */
  tick(): void {
    const { sources } = this;
    const nowMs = this.#deps.clock.nowMs();
    this.#ledger.settle(sources, this.hasKeys);
    const shown = [...this.#logs].map(([source, log]) => {
      const reading = this.#judged(source);
      log.take(reading);
      const { state, height, problem, askedMs } = reading;
      const unread = unreadOf(reading);
      const isStill = state === 'stale' && problem?.cause === 'stale';
      return {
        name: source.endpoint.name,
        state,
        height,
        problem: problem?.text,
        askedMs,
        ...(isStill && { isStill }),
        ...(unread && { unread }),
      };
    });
    if (this.hasKeys && this.#power.isDue && sources.some(({ reading }) => isUsable(reading)))
      void this.#power.read(this.askable());
    const { isNeeded } = this.#power;
    const { blockMs } = this.#ledger;
    const hasLooked = sources.every((source) => source.hasLooked);
    const text = [this.#serial, hasLooked, blockMs, isNeeded, ...shown.flatMap(Object.values)].join('\n');
    if (text === this.#shown) return;
    this.#shown = text;
    const endpoints = shown.map(({ askedMs, ...rest }): EndpointView => ({ ...rest, ageMs: nowMs - askedMs }));
    this.#deps.tell({
      kind: 'endpoints',
      chainId: this.#chainId,
      serial: this.#serial,
      endpoints,
      blockMs,
      isNeeded,
      hasLooked,
    });
  }

  /** The endpoints for a single question. `all`: also stale ones beside live ones. */
  askable(all = false): Asked[] {
    const judged = this.sources.map((source) => ({ source, reading: this.#judged(source) }));
    const unknown = judged.filter(({ reading }) => reading.state === 'unknown');
    const usable = all ? judged.flatMap((each) => speakers([each])) : speakers(judged);
    // The most current first, and of those the ones without a problem.
    const rank = (reading: Reading): number =>
      this.#ledger.objection(reading) === undefined
        ? 2 * this.#ledger.lagOf(reading) + Number(reading.problem !== undefined)
        : Number.MAX_VALUE;
    const sorted = usable.toSorted((a, b) => rank(a.reading) - rank(b.reading));
    return (sorted.length > 0 ? sorted : unknown).map(({ source }) => ({
      name: source.endpoint.name,
      reader: source.reader,
    }));
  }

  close(): void {
    for (const source of this.sources) source.close();
  }

  #judged({ reading }: Source): Reading {
    const objection = this.#ledger.objection(reading);
    if (objection === undefined) return reading;
    const { problem, isProven } = objection;
    return isProven ? { ...reading, state: 'failing', height: undefined, problem } : { ...reading, problem };
  }

  #found(commit: CommitReading, endpoint: string): void {
    for (const { publicKey, signBytes, signature } of commit.precommits) {
      const id = Buffer.from(signature).toString('latin1');
      if (this.#told.has(id)) continue;
      this.#told.set(id, true);
      const seen = { chainId: this.#chainId, height: commit.height, publicKey, signBytes, signature, endpoint };
      this.#deps.tell({ kind: 'precommit', seen });
    }
    this.#ledger.take(commit);
  }
}
