/**
 * Tells by its signed date whether a vote was made after a moment on this cosigner's clock.
 *
 * The two clocks may differ. A vote that is dated in the future shows by how much, and later dates are
 * corrected by that. A signer's clock that is behind looks like a lagging endpoint, and is not corrected.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import type { CoreDeps } from '../types.js';
import { signedMs } from './shown-votes.js';

/** Clocks may differ this much. */
export const CLOCK_SLACK_MS = 3000;
/** A vote is a block or two old when it is shown, so a clock that is ahead may be further ahead by this. */
const SHOWN_AFTER_MS = 12_000;

/** The times are monotonic, so they stay true when this cosigner's clock is set. */
interface Ahead {
  /** The vote that was furthest ahead when it was shown. */
  readonly vote: ParsedSignBytes;
  readonly shownMs: number;
  /** When the first vote from the future was shown. */
  readonly sinceMs: number;
}

export class SignerClocks {
  readonly #clock: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>;
  /** By chain. */
  readonly #ahead = new Map<string, Ahead>();

  constructor(clock: Pick<CoreDeps, 'wallMs' | 'monotonicMs'>) {
    this.#clock = clock;
  }

  shown(vote: ParsedSignBytes): void {
    const { chainId } = vote;
    const before = this.#ahead.get(chainId)?.vote;
    // The signer's clock was set back.
    if (before && vote.height > before.height && signedMs(vote) < signedMs(before)) this.#ahead.delete(chainId);
    if (signedMs(vote) - this.#clock.wallMs() <= this.#offset(chainId).byMs) return;
    const shownMs = this.#clock.monotonicMs();
    this.#ahead.set(chainId, { vote, shownMs, sinceMs: this.#ahead.get(chainId)?.sinceMs ?? shownMs });
  }

  isAfter(vote: ParsedSignBytes, momentMs: number): boolean {
    const { byMs, sinceMs } = this.#offset(vote.chainId);
    // The first vote from the future may be of any age. Only those that follow it show a signer that runs.
    return signedMs(vote) - byMs > Math.max(momentMs, sinceMs) + CLOCK_SLACK_MS + Math.min(byMs, SHOWN_AFTER_MS);
  }

  /** By this cosigner's clock as it is now. */
  #offset(chainId: string): { readonly byMs: number; readonly sinceMs: number } {
    const ahead = this.#ahead.get(chainId);
    const zeroMs = this.#clock.wallMs() - this.#clock.monotonicMs();
    const byMs = ahead ? signedMs(ahead.vote) - (zeroMs + ahead.shownMs) : 0;
    return ahead && byMs > 0 ? { byMs, sinceMs: zeroMs + ahead.sinceMs } : { byMs: 0, sinceMs: 0 };
  }
}
