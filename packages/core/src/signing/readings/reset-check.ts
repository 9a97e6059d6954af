/**
 * Judges a reset again when a node asks, because the command may have had no endpoint to ask. Until the
 * cluster's first vote after the reset, the mark from before it stays in force if the chain turns out to
 * be the same one: it has a vote of the key from that time, above the reset's floor.
 *
 * An endpoint may also just have kept the old chain. So that vote counts only if the node goes on from it,
 * or if a live endpoint has gone on beyond the old mark.
 */

import { shellWord } from '@quorumsign/base';
import type { MarkRecord, ParsedSignBytes } from '@quorumsign/sign-state';
import { isAbove } from '../is-above.js';
import type { OwnResets } from '../resets/chain-resets.js';
import { signedMs } from './shown-votes.js';

/** A node that catches up can be so far ahead of what its own endpoint has shown. */
const GOES_ON_HEIGHTS = 100n;

export interface ResetCheckDeps {
  readonly resets: OwnResets;
  mark(chainId: string): MarkRecord | undefined;
  /** Whether the cluster is known to have voted since the reset. */
  hasVoted(chainId: string): boolean;
  /** A height that live endpoints have reached. */
  tip(chainId: string): bigint | undefined;
}

export class ResetCheck {
  readonly #deps: ResetCheckDeps;
  /** By chain: the highest vote that was shown from the time of the old mark. */
  readonly #oldVotes = new Map<string, ParsedSignBytes>();

  constructor(deps: ResetCheckDeps) {
    this.#deps = deps;
  }

  inherit(before: ResetCheck): void {
    for (const vote of before.#oldVotes.values()) this.shown(vote);
  }

  /** @param vote - a verified precommit */
  shown(vote: ParsedSignBytes): void {
    const old = this.#oldMark(vote.chainId);
    const untilMs = old && Math.max(old.timeMs, old.signBytes ? signedMs(old.signBytes) : 0);
    if (untilMs !== undefined && signedMs(vote) <= untilMs && isAbove(vote, this.#oldVotes.get(vote.chainId)))
      this.#oldVotes.set(vote.chainId, vote);
  }

  isOpen(chainId: string): boolean {
    return this.#deps.resets.own(chainId) > 0 && !this.#deps.hasVoted(chainId);
  }

  /** @returns why the message gets no share; undefined: nothing refutes the reset */
  refusal({ chainId, height }: ParsedSignBytes): string | undefined {
    const { resets, mark, tip } = this.#deps;
    const vote = this.#oldVotes.get(chainId);
    const old = vote && this.#oldMark(chainId);
    if (vote === undefined || old === undefined || height > old.height) return undefined;
    if (!this.isOpen(chainId) || !isAbove(vote, mark(chainId))) return undefined;
    const goesOn = height > vote.height && height <= vote.height + GOES_ON_HEIGHTS;
    if (!goesOn && (tip(chainId) ?? 0n) <= old.height) return undefined;
    const back = `quorumsign state reset ${shellWord(chainId)} --reset-number ${resets.own(chainId) - 1}`;
    return (
      `${chainId} was reset, but has not begun again: an RPC endpoint has the key's vote at height ${vote.height} from before the reset. ` +
      `Nothing up to height ${old.height} is signed. Take the reset back: ${back}. ` +
      'Only if that endpoint follows a chain that has ended, take it out of rpc and restart the cosigners'
    );
  }

  /** A reset that was repeated with the next number has no mark in between. */
  #oldMark(chainId: string): MarkRecord | undefined {
    const { resetNumber = 0, others = [] } = this.#deps.resets.all?.get(chainId) ?? {};
    return [...others].filter(([of]) => of < resetNumber).sort(([a], [b]) => b - a)[0]?.[1];
  }
}
