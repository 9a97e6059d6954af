/**
 * Counts the proposals of one chain, once for each height and round. Nodes ask different cosigners for
 * the same one, so each cosigner tells the others of its last ones, and counts for the whole cluster.
 *
 * A proposal has become the block if the commit of its height has its hash. The validator's own
 * precommit in that commit shows the hash. Only without one is an endpoint asked.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { RpcAnswer } from '../chain-watch/chain-watch.js';
import { Recent } from '../chain-watch/recent.js';
import type { ChainJson } from '../status/status-schema.js';

/** Of heights, and of the rounds of one. A sentry that lags further fetches blocks, and proposes none. */
const KEPT_MAX = 128;
/** Three looks of the other cosigners. The limits keep the status of 256 chains small. */
const TOLD_MS = 10_000;
const TOLD_MAX = 16;
const HASH_DIGITS = 8;
const LOST_MAX = 5;
const READS_MAX = 3;

const commitSchema = z.object({
  signed_header: z.object({
    commit: z.object({ height: z.string(), block_id: z.object({ hash: z.hex().length(64) }) }),
  }),
});

interface Proposed {
  /** The hash by round. It is empty while the proposal is not signed. */
  readonly rounds: Map<string, string>;
  isCommitted: boolean;
  reads: number;
}

export class ProposalTally {
  readonly #counts = { asked: 0, signed: 0, committed: 0 };
  /** These three are by height. */
  readonly #proposed = new Recent<string, Proposed>(KEPT_MAX);
  readonly #undecided = new Recent<string, Proposed>(KEPT_MAX);
  readonly #blocks = new Recent<string, string>(KEPT_MAX);
  readonly #toldMs = new Recent<string, number>(TOLD_MAX);
  #lost: readonly bigint[] = [];
  #lastCommitted = 0n;
  #isReading = false;

  /** A request of one of this cosigner's own nodes has ended. */
  ended(proposal: ParsedSignBytes, isSigned: boolean, atMs: number): void {
    const told = `${proposal.height}/${proposal.round}/${isSigned ? (hashOf(proposal) ?? '0') : ''}`;
    this.#toldMs.set(told, atMs);
    this.count(told);
  }

  /** @param told - as in `proposals.recent` of a status */
  count(told: string): void {
    const [height = '', round = '', hash = ''] = told.split('/');
    const proposed = this.#proposed.get(height) ?? {
      rounds: new Recent<string, string>(KEPT_MAX),
      isCommitted: false,
      reads: 0,
    };
    const before = proposed.rounds.get(round);
    if (before) return;
    this.#proposed.set(height, proposed);
    proposed.rounds.set(round, hash);
    if (before === undefined) this.#counts.asked++;
    if (hash === '') return;
    this.#counts.signed++;
    if (!proposed.isCommitted) this.#undecided.set(height, proposed);
  }

  /** The validator's precommit was seen in a commit. */
  precommit(vote: ParsedSignBytes): void {
    const hash = hashOf(vote);
    if (hash !== undefined) this.#blocks.set(String(vote.height), hash);
  }

  /** Judges the signed proposals up to `tip`, with at most one request. */
  async decide(tip: bigint, readCommit: (height: string) => Promise<RpcAnswer>): Promise<void> {
    if (this.#isReading) return;
    const due = [...this.#undecided]
      .filter(([height]) => BigInt(height) <= tip)
      .sort(([a], [b]) => Number(BigInt(a) - BigInt(b)));
    const unknown = due.find(([height]) => !this.#blocks.has(height));
    if (unknown !== undefined) {
      const [height, proposed] = unknown;
      if (++proposed.reads >= READS_MAX) this.#undecided.delete(height);
      this.#isReading = true;
      const answer = await readCommit(height);
      this.#isReading = false;
      const commit = 'result' in answer ? commitSchema.safeParse(answer.result).data?.signed_header.commit : undefined;
      if (commit?.height === height) this.#blocks.set(height, commit.block_id.hash.slice(0, HASH_DIGITS).toLowerCase());
    }
    for (const [height, proposed] of due) {
      const hash = this.#blocks.get(height);
      // Later ones do not wait for it: a validator can propose more often than commits are read.
      if (hash === undefined) continue;
      this.#undecided.delete(height);
      proposed.isCommitted = [...proposed.rounds.values()].includes(hash);
      if (proposed.isCommitted) this.#counts.committed++;
      this.#judged(BigInt(height), proposed.isCommitted);
    }
  }

  /** Only losses in a row add up, so those above the last committed proposal. */
  #judged(height: bigint, isCommitted: boolean): void {
    if (isCommitted && height > this.#lastCommitted) this.#lastCommitted = height;
    this.#lost = [...new Set([...this.#lost, height])]
      .filter((each) => each > this.#lastCommitted)
      .sort((a, b) => Number(a - b))
      .slice(-LOST_MAX);
  }

  forgetLosses(): void {
    this.#lost = [];
  }

  report(hasRpc: boolean, nowMs: number): NonNullable<ChainJson['proposals']> {
    for (const [told, atMs] of this.#toldMs) if (nowMs - atMs > TOLD_MS) this.#toldMs.delete(told);
    return {
      ...this.#counts,
      ...(!hasRpc && { committed: null }),
      ...(hasRpc && this.#lost.length > 0 && { lost: this.#lost.map(String) }),
      ...(this.#toldMs.size > 0 && { recent: [...this.#toldMs.keys()] }),
    };
  }
}

function hashOf({ blockId }: ParsedSignBytes): string | undefined {
  return blockId && Buffer.from(blockId.hash).toString('hex', 0, HASH_DIGITS / 2);
}
