/**
 * Judges a signer by the blocks of its chain: a block without the validator's vote is a missed one.
 * If the control validator has missed it too, the machine or the chain is at fault, and not the signer.
 */

import type { Chain, CommitOf } from './chain.js';
import type { SeenBlock } from './cost.js';
import type { Problems, Witness } from './engine.js';

const LOOK_MS = 200;
/** A chain that makes no block for so long has stopped. */
const BLOCK_MS_MAX = 120_000;

export interface ChainWitnessDeps {
  readonly chain: Pick<Chain, 'latest' | 'commitOf'>;
  /**
   * Whether a vote for nil counts as signed, as it does for jailing; default false. A node votes nil when
   * the precommits of the others overtake their prevotes, also with a key file.
   */
  readonly countsNil?: boolean;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

export class ChainWitness implements Witness {
  readonly #deps: ChainWitnessDeps;
  readonly #missed: string[] = [];
  readonly #blocks: SeenBlock[] = [];
  readonly #doubled: string[] = [];
  /** The last height that was looked at. */
  #seen: number | undefined;
  #lastSignedMs: number | undefined;
  /** Whether the validator has signed the last height that was looked at. */
  #isSigned = false;

  constructor(deps: ChainWitnessDeps) {
    this.#deps = deps;
  }

  /** Heights that were judged. */
  heights = 0;
  /** Heights that needed more than one round. A missed proposal, of any validator, shows so. */
  laterRounds = 0;

  async begin(): Promise<void> {
    await this.#readUntil((await this.height()) - 1);
  }

  async longestGapMs(): Promise<number> {
    const endMs = this.#deps.nowMs() + BLOCK_MS_MAX;
    let height = (await this.height()) + 1;
    let longestMs = 0;
    // A pause ends with the next vote.
    for (this.#isSigned = false; !this.#isSigned; height++) {
      if (this.#deps.nowMs() > endMs)
        throw new Error(`the chain: no vote of the validator for ${BLOCK_MS_MAX / 1000} s`);
      // The votes for a block are in the next one, and only then all nodes agree.
      await this.#untilHeight(height + 1);
      longestMs = Math.max(longestMs, await this.#readUntil(height));
    }
    return longestMs;
  }

  height(): Promise<number> {
    return this.#patiently(() => this.#deps.chain.latest());
  }

  blocks(): readonly SeenBlock[] {
    return this.#blocks;
  }

  problems(): Problems {
    return { missed: [...this.#missed], refused: [], doubled: [...this.#doubled] };
  }

  /** @returns the longest time between two votes of the validator, ms */
  async #readUntil(last: number): Promise<number> {
    let longestMs = 0;
    for (let height = (this.#seen ?? last - 1) + 1; height <= last; height++) {
      const commit = await this.#commitOf(height);
      // The last look of an interrupted run can overlap with that of its round.
      if (height <= (this.#seen ?? 0)) continue;
      this.#seen = height;
      this.heights++;
      if (commit.round > 0) this.laterRounds++;
      if (commit.evidence > 0) this.#doubled.push(`block ${height} has evidence of a double sign`);
      const signedMs = commit.signedMs ?? (this.#deps.countsNil === true ? commit.nilMs : undefined);
      this.#isSigned = signedMs !== undefined;
      const { hasControlMissed = false } = commit;
      this.#blocks.push({ height, isSigned: this.#isSigned, isNil: commit.nilMs !== undefined, hasControlMissed });
      if (signedMs === undefined) {
        if (!hasControlMissed) this.#missed.push(`height ${height}`);
        continue;
      }
      if (this.#lastSignedMs !== undefined) longestMs = Math.max(longestMs, signedMs - this.#lastSignedMs);
      this.#lastSignedMs = signedMs;
    }
    return longestMs;
  }

  async #untilHeight(height: number): Promise<void> {
    await this.#patiently(async () => ((await this.#deps.chain.latest()) >= height ? true : undefined));
  }

  #commitOf(height: number): Promise<CommitOf> {
    return this.#patiently(() => this.#deps.chain.commitOf(height));
  }

  /** Tries again while the node does not answer: it may be restarting. */
  async #patiently<T>(ask: () => Promise<T | undefined>): Promise<T> {
    const endMs = this.#deps.nowMs() + BLOCK_MS_MAX;
    for (;;) {
      let problem = 'no new block';
      try {
        const answer = await ask();
        if (answer !== undefined) return answer;
      } catch (error) {
        problem = error instanceof Error ? error.message : String(error);
      }
      if (this.#deps.nowMs() > endMs) throw new Error(`the chain: ${problem} for ${BLOCK_MS_MAX / 1000} s`);
      await this.#deps.sleep(LOOK_MS);
    }
  }
}
