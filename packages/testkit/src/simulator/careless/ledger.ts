/** The chain with its blocks and the validator's key, and the outside signer with its state file. */

import { signBytesOf } from '../votes.js';
import { signWhole, type WholeKey } from '../whole-key.js';
import type { Judge } from './judge.js';
import { BLOCK_MS, CHAIN, type Stage } from './stage.js';

const FIRST_HEIGHT = 1000n;
/** More than any endpoint lags. */
const PAST_BLOCKS = 30;

/** A precommit. It is also what a state file has. */
export interface Vote {
  readonly height: bigint;
  readonly timeMs: number;
  readonly signBytes: Uint8Array;
  /** Most are never looked at. */
  signature(): Uint8Array;
}

export interface Block {
  readonly height: bigint;
  readonly timeMs: number;
  vote?: Vote | undefined;
}

export class Ledger {
  /** The committed blocks of this reset number. */
  blocks: Block[] = [];
  /** The block that the validators vote on. */
  open: Block;
  resetNumber = 0;
  key: WholeKey;
  next: { readonly key: WholeKey; readonly fromHeight: bigint } | undefined;
  outside: 'stopped' | 'running' | 'stolen' = 'stopped';
  /** The outside signer signs only above this height. */
  outsideMark = 0n;
  /** Every state that the outside signer has had, also under earlier reset numbers. */
  readonly states: Vote[] = [];
  /** Its last vote of this reset number. */
  lastOutside: Vote | undefined;
  /** Votes of the cluster that its snapshots lack. */
  readonly #forgotten = new Set<Vote>();
  readonly #stage: Stage;
  readonly #judge: Judge;

  constructor(stage: Stage, judge: Judge, hasSigned: boolean) {
    this.#stage = stage;
    this.#judge = judge;
    this.key = stage.deal();
    this.outside = hasSigned ? 'running' : 'stopped';
    this.open = { height: FIRST_HEIGHT, timeMs: stage.wallMs - PAST_BLOCKS * BLOCK_MS };
    // A lagging endpoint shows such an outage as if the signer had stopped.
    const outageFrom = stage.random.pick([0, 0, 0, 6, 21]);
    for (let ago = PAST_BLOCKS - 1; ago >= 0; ago--) {
      this.commit(stage.wallMs - ago * BLOCK_MS);
      if (ago >= outageFrom || ago < outageFrom - 5) this.askOutside(this.open.height);
    }
  }

  keyAt(height: bigint): WholeKey {
    return this.next !== undefined && height >= this.next.fromHeight ? this.next.key : this.key;
  }

  commit(timeMs: number): void {
    this.blocks.push(this.open);
    this.open = { height: this.open.height + 1n, timeMs };
  }

  beginAgain(): void {
    this.resetNumber++;
    this.blocks = [];
    this.open = { height: 1n, timeMs: this.#stage.wallMs };
    this.outsideMark = 0n;
    this.lastOutside = undefined;
    this.#judge.beginAgain();
  }

  forgetSince(sinceMs: number): void {
    for (const { vote } of [...this.blocks, this.open]) if (vote && vote.timeMs >= sinceMs) this.#forgotten.add(vote);
  }

  /** Whether the cluster's stores know nothing of it. */
  isForeign(vote: Vote): boolean {
    return this.#forgotten.has(vote) || this.states.includes(vote);
  }

  /** A vote that comes late is in no block. */
  include(vote: Vote): void {
    if (vote.height === this.open.height) this.open.vote ??= vote;
  }

  askOutside(height: bigint): void {
    if (this.outside === 'stopped' || height <= this.outsideMark || this.keyAt(height) !== this.key) return;
    const vote = this.voteOf(this.key, height);
    this.outsideMark = height;
    this.lastOutside = vote;
    this.states.push(vote);
    this.#stage.tell({ kind: 'second-signer', signBytes: vote.signBytes });
    // A thief can always sign a height after the cluster.
    const isLateThief = this.outside === 'stolen' && this.#judge.heights.includes(height);
    this.#judge.voted(vote.signBytes, 'the outside signer', isLateThief ? 'STOLEN_KEY' : undefined);
    this.include(vote);
  }

  voteOf(key: WholeKey, height: bigint, chainId: string = CHAIN): Vote {
    const { timeMs } = this.open;
    const signBytes = signBytesOf({ chainId, height, round: 0, step: 'precommit', block: 255, timeMs });
    let made: Uint8Array | undefined;
    const signature = (): Uint8Array => {
      made ??= signWhole(this.#stage.frost, key, signBytes, this.#stage.fork());
      return made;
    };
    return { height, timeMs, signBytes, signature };
  }
}
