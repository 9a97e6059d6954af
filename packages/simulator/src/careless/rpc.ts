/** One cosigner process's view of the RPC endpoints. They never lie, but they lag and do not say so. */

import type { EpochedCore, QuietEndpoint } from '@quorumsign/cosigner/core';
import { verifyFast } from '../fast-frost.js';
import type { Random } from '../random.js';
import type { Judge } from './judge.js';
import type { Block, Ledger, Vote } from './ledger.js';
import { BLOCK_MS, CHAIN, type Stage } from './stage.js';

/** How far a watch reads back from a tip. */
const READ_BLOCKS = 20;

export class Rpc {
  /** The highest vote that the core was shown. */
  shown: Vote | undefined;
  readonly #lags: readonly (readonly number[])[];
  readonly #ledger: Ledger;
  readonly #random: Random;
  readonly #showsOutside: (vote: Vote) => void;

  constructor(member: string, { stage, ledger, judge }: { stage: Stage; ledger: Ledger; judge: Judge }) {
    const { endpoints = [], blind = [] } = stage.plan.careless ?? {};
    this.#lags = blind.includes(member) ? [] : endpoints;
    this.#showsOutside = (vote) => judge.refutations.shown(member, vote);
    this.#ledger = ledger;
    this.#random = stage.fork();
  }

  get isConfigured(): boolean {
    return this.#lags.length > 0;
  }

  show(core: EpochedCore): void {
    const read = this.#read();
    const readings = read.map(({ tip }) => ({ height: tip.height, ageMs: 0 }));
    if (this.isConfigured) core.witnessed(CHAIN, { readings, blockMs: BLOCK_MS });
    for (const { blocks } of read) {
      const vote = blocks.findLast((block) => block.vote !== undefined)?.vote;
      if (vote === undefined || vote.timeMs <= (this.shown?.timeMs ?? 0)) continue;
      const chain = core.signedChain(CHAIN);
      const groups = [chain?.group, chain?.next?.group];
      if (!groups.some((group) => group && verifyFast(group.groupKey, vote.signBytes, vote.signature()))) continue;
      this.shown = vote;
      if (this.#ledger.states.includes(vote)) this.#showsOutside(vote);
      core.precommitSeen(vote.signBytes, vote.signature());
    }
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

  #read(): { readonly tip: Block; readonly blocks: readonly Block[] }[] {
    return this.#lags.flatMap((lags) => {
      const end = Math.max(0, this.#ledger.blocks.length - this.#random.pick(lags));
      const blocks = this.#ledger.blocks.slice(Math.max(0, end - READ_BLOCKS), end);
      const tip = blocks.at(-1);
      return tip === undefined ? [] : { tip, blocks };
    });
  }
}
