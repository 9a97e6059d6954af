/** One cosigner process's view of the RPC endpoints. They never lie, but they lag and do not say so. */

import { type CommitShown, type EpochedCore, LookBack, type QuietEndpoint } from '@quorumsign/core';
import { verifyFast } from '../fast-frost.js';
import type { Random } from '../random.js';
import type { Judge } from './judge.js';
import type { Block, Ledger, Vote } from './ledger.js';
import { BLOCK_MS, CHAIN, type Stage } from './stage.js';

/** How far a watch reads back from a tip. */
const READ_BLOCKS = 20;
const READ_MS_MAX = 30;

interface Member {
  readonly name: string;
  readonly rpc: Rpc;
  input(act: (core: EpochedCore) => unknown): void;
}

export class Rpc {
  /** The highest vote that the core was shown. */
  shown: Vote | undefined;
  readonly lookBack: LookBack;
  /** By endpoint. A watch keeps the highest tip that a balancer has shown. */
  readonly #tips: bigint[] = [];
  #readings: { readonly height: bigint; readonly ageMs: number }[] = [];
  readonly #lags: readonly (readonly number[])[];
  readonly #ledger: Ledger;
  readonly #random: Random;
  readonly #member: string;
  readonly #stage: Stage;
  readonly #judge: Judge;

  constructor(host: Member, { stage, ledger, judge }: { stage: Stage; ledger: Ledger; judge: Judge }) {
    const { endpoints = [], blind = [] } = stage.plan.careless ?? {};
    const member = host.name;
    this.#lags = blind.includes(member) ? [] : endpoints;
    this.#member = member;
    this.#stage = stage;
    this.#judge = judge;
    this.#ledger = ledger;
    this.#random = stage.fork();
    this.lookBack = new LookBack({
      nowMs: () => stage.queue.nowMs,
      read: (_, height, done) =>
        stage.queue.after(this.#random.between(1, READ_MS_MAX), () =>
          host.input((core) => host.rpc === this && done(this.#readCommit(core, height))),
        ),
      changed: () => host.input((core) => this.#testify(core)),
    });
  }

  get isConfigured(): boolean {
    return this.#lags.length > 0;
  }

  show(core: EpochedCore): void {
    const read = this.#read();
    const readings = read.map(({ tip }) => ({ height: tip.height, ageMs: 0 }));
    this.#readings = readings;
    for (const [at, { height }] of readings.entries()) if (height > (this.#tips[at] ?? 0n)) this.#tips[at] = height;
    this.lookBack.polled(this.#tips.map((height, at) => ({ name: `rpc-${at}`, state: 'live', height })));
    if (this.isConfigured) this.#testify(core);
    for (const { blocks } of read) {
      const vote = blocks.findLast((block) => block.vote !== undefined)?.vote;
      if (vote === undefined || vote.timeMs <= (this.shown?.timeMs ?? 0) || !isOfKeys(vote, core)) continue;
      this.shown = vote;
      if (this.#ledger.isForeign(vote)) this.#judge.refutations.shown(this.#member, vote);
      core.precommitSeen(vote.signBytes, vote.signature());
    }
    const tip = readings.reduce((max, { height }) => (height > max ? height : max), 0n);
    const had = this.#kept().findLast(
      ({ height, vote }) => height <= tip && vote && this.#ledger.isForeign(vote),
    )?.vote;
    this.#judge.refutations.has(this.#member, had && isOfKeys(had, core) ? had : undefined);
  }

  /** A tip has no canonical commit yet. */
  trails(): QuietEndpoint[] {
    return this.#read().map(({ tip, blocks }, at) => ({
      name: `rpc-${at}`,
      tip,
      commits: blocks
        .slice(0, -1)
        .map(({ height, timeMs, vote }) => ({ height, timeMs, isSigned: vote !== undefined })),
    }));
  }

  /** What `state reset` reads. */
  recentVotes(): { readonly tip: bigint; readonly votes: readonly Vote[] } | undefined {
    const [newest] = this.#read().sort((a, b) => Number(b.tip.height - a.tip.height));
    return newest && { tip: newest.tip.height, votes: newest.blocks.flatMap(({ vote }) => vote ?? []) };
  }

  #testify(core: EpochedCore): void {
    core.heightsSeen(CHAIN, { readings: this.#readings, blockMs: BLOCK_MS, coverage: this.lookBack.coverage });
  }

  #readCommit(core: EpochedCore, height: bigint | undefined): CommitShown {
    const block = this.#kept().find((each) => each.height === height);
    if (block === undefined) return 'missing';
    if (block.vote === undefined || !isOfKeys(block.vote, core)) return 'unsigned';
    core.precommitSeen(block.vote.signBytes, block.vote.signature());
    return 'signed';
  }

  /** The blocks that are not pruned. */
  #kept(): readonly Block[] {
    return this.#ledger.blocks.slice(-(this.#stage.plan.careless?.keptBlocks ?? 0));
  }

  #read(): { readonly tip: Block; readonly blocks: readonly Block[] }[] {
    return this.#lags.flatMap((lags) => {
      const end = Math.max(0, this.#ledger.blocks.length - this.#random.pick(lags));
      const blocks = this.#ledger.blocks.slice(Math.max(0, end - READ_BLOCKS), end);
      const tip = blocks.at(-1);
      return tip === undefined ? [] : { tip, blocks };
    });
  }
}

function isOfKeys(vote: Vote, core: EpochedCore): boolean {
  const chain = core.signedChain(CHAIN);
  return [chain?.group, chain?.next?.group].some(
    (group) => group && verifyFast(group.groupKey, vote.signBytes, vote.signature()),
  );
}
