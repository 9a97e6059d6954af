/**
 * The heights that live RPC endpoints show. They are somebody's word, so they never decide alone.
 * A reading is always a little old, and the chain may have gone on since.
 */

import { maxHeight } from '@quorumsign/sign-state';
import type { Coverage } from './look-back.js';

/** The live endpoints of one chain. */
export interface LiveReadings {
  /** `height`: the newest block; `ageMs`: when the chain was not known to be past it. */
  readonly readings: readonly { readonly height: bigint; readonly ageMs: number }[];
  /** The usual time of a block; undefined: not known. */
  readonly blockMs: number | undefined;
  /** The recent blocks that only this validator has missed, if the newest block is one of them. */
  readonly missed?: readonly bigint[];
  readonly coverage?: Coverage;
}

export interface LiveHeights {
  /** Of the newest blocks that the endpoints show. */
  readonly highest: bigint;
  /** The highest height for which an honest node can be asking by now. */
  readonly reach: bigint;
}

const BLOCK_MS_FASTEST = 100;
/** A reading counts for this many blocks, and for this long at least. */
const BLOCKS_LIVE = 5;
const LIVE_MS_MIN = 5000;

/** An endpoint still counts as live when it is about a minute behind. */
const LAG_MS_MAX = 90_000;
/** Longer than the pause after a rate limit. */
const COVERED_TIP_MS = 120_000;
const NO_COVERAGE: Coverage = { unreadBelow: [], tip: undefined, hasSilent: false };
export const FAR_HEIGHTS_MIN = 100;

/** The newest block of the live endpoints, and the height above which a floor is a mistake. */
export function chainEvidence(
  liveReadings: LiveReadings,
  laterMs = 0,
): { readonly tip: bigint; readonly farAbove: bigint } | undefined {
  const seen = liveHeights(liveReadings, laterMs);
  const lag = Math.ceil(LAG_MS_MAX / Math.max(BLOCK_MS_FASTEST, liveReadings.blockMs ?? 0));
  return seen && { tip: seen.highest, farAbove: seen.reach + BigInt(Math.max(FAR_HEIGHTS_MIN, lag)) };
}

/** @returns undefined if no reading is recent */
export function liveHeights({ readings, blockMs }: LiveReadings, laterMs = 0): LiveHeights | undefined {
  const usualMs = Math.max(BLOCK_MS_FASTEST, blockMs ?? 0);
  const recent = readings.filter(({ ageMs }) => ageMs + laterMs <= Math.max(LIVE_MS_MIN, BLOCKS_LIVE * usualMs));
  if (recent.length === 0) return undefined;
  const heights = recent.map(({ height }) => height);
  // The nodes were at the height after the block, and may have left it in the next moment.
  const reaches = recent.map(({ height, ageMs }) => height + 2n + BigInt(Math.floor((ageMs + laterMs) / usualMs)));
  return { highest: maxHeight(0n, ...heights), reach: maxHeight(0n, ...reaches) };
}

export class HeightReadings {
  readonly #nowMs: () => number;
  readonly #heard = new Map<string, { readonly liveReadings: LiveReadings; readonly atMs: number }>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  hear(chainId: string, liveReadings: LiveReadings): void {
    this.#heard.set(chainId, { liveReadings, atMs: this.#nowMs() });
  }

  /** An endpoint speaks again only at its next block. */
  inherit(before: HeightReadings): void {
    for (const [chainId, heard] of before.#heard) this.#heard.set(chainId, heard);
  }

  /** An endpoint that has failed for good says nothing more, so its tip expires. */
  coverage(chainId: string): Coverage {
    const { liveReadings, atMs = 0 } = this.#heard.get(chainId) ?? {};
    const { coverage = NO_COVERAGE, blockMs = 0 } = liveReadings ?? {};
    const isOld = this.#nowMs() - atMs > Math.max(COVERED_TIP_MS, BLOCKS_LIVE * blockMs);
    return isOld && coverage.tip !== undefined ? { ...coverage, tip: undefined } : coverage;
  }

  evidence(chainId: string): ReturnType<typeof chainEvidence> {
    const heard = this.#heard.get(chainId);
    return heard && chainEvidence(heard.liveReadings, this.#nowMs() - heard.atMs);
  }

  /** @returns undefined without a live endpoint */
  of(chainId: string): LiveHeights | undefined {
    const heard = this.#heard.get(chainId);
    return heard && liveHeights(heard.liveReadings, this.#nowMs() - heard.atMs);
  }
}
