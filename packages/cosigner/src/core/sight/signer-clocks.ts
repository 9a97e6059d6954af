/**
 * Tells by its signed date whether a vote was made after a moment on this cosigner's clock.
 *
 * The two clocks may differ. A vote that is dated in the future shows by how much, and later dates are
 * corrected by that. A signer's clock that is behind looks like a lagging endpoint, and is not corrected.
 */

import type { ParsedSignBytes } from '@quorumsign/sign-state';
import { signedMs } from './sightings.js';

/** Clocks may differ this much. */
export const CLOCK_SLACK_MS = 3000;
/** A vote is a block or two old when it is shown, so a clock that is ahead may be further ahead by this. */
const SHOWN_AFTER_MS = 12_000;

export class SignerClocks {
  /** By chain: the most that a vote was ahead, and when the first such vote was shown. */
  readonly #ahead = new Map<string, { readonly byMs: number; readonly sinceMs: number }>();

  shown(vote: ParsedSignBytes, wallMs: number): void {
    const { byMs = 0, sinceMs = wallMs } = this.#ahead.get(vote.chainId) ?? {};
    if (signedMs(vote) - wallMs > byMs) this.#ahead.set(vote.chainId, { byMs: signedMs(vote) - wallMs, sinceMs });
  }

  isAfter(vote: ParsedSignBytes, momentMs: number): boolean {
    const { byMs = 0, sinceMs = 0 } = this.#ahead.get(vote.chainId) ?? {};
    // The first vote from the future may be of any age. Only those that follow it show a signer that runs.
    return signedMs(vote) - byMs > Math.max(momentMs, sinceMs) + CLOCK_SLACK_MS + Math.min(byMs, SHOWN_AFTER_MS);
  }
}
