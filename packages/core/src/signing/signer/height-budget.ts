/**
 * How far one chain can have gone, by the heights that were signed and the time that has passed.
 *
 * A mark never falls. After a signature far above the chain, the validator cannot vote until the
 * chain is there. So a cosigner follows two lines above the last signed height. The ceiling rises
 * by 10 heights a second, and nothing above it is signed. The other line rises at twice the chain's
 * usual pace. A height above it is only one sign of a faulty node (`requests/height-signs.ts`).
 *
 * A signature pulls both lines down, so that a healthy month earns a faulty node nothing. But it
 * does so slowly, because a signed height may be an old one: the node may be catching up.
 *
 * The pace is the rate at which heights were signed over about a day, and it is stored. It is not
 * the block time (`blockTimeMs`), which follows the last few blocks. A faulty node could change that
 * within seconds, and so raise the line that should expose it.
 */

import { UNSAID_PACE_MS } from '../storage/old-records.js';
import type { HeightBudget } from '../storage/records.js';

const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
/** No chain makes a block in less time. */
export const BLOCK_MS_MIN = 100;
/** A height that takes longer was held up by a pause, which says nothing about the pace. */
const BLOCK_MS_MAX = 10_000;
/**
 * A pause keeps its room for this many times its length, and for a day at most. A node needs that
 * long to catch up if it is a quarter faster than the chain.
 */
const KEPT_PAUSES = 4;

/**
 * The budget of a chain that was at a height at a time.
 *
 * @param timeMs - wall clock; 0: the key has never signed, so the chain can be anywhere
 */
export function beginBudget(height: bigint, timeMs: number): HeightBudget {
  return { height, timeMs, pace: 0 };
}

/** The room that one pause has earned. */
interface Pause {
  readonly room: number;
  readonly keptMs: number;
  /** The part of `keptMs` that is over, 0 to 1. */
  readonly over: number;
}

/** A line, as its distance above the last signed height. It is negative if the mark is ahead. */
class Line {
  #room: number;
  #pauses: readonly Pause[];

  constructor(room: number, pause: Omit<Pause, 'over'>) {
    this.#room = room;
    this.#pauses = pause.keptMs > 0 ? [{ ...pause, over: 0 }] : [];
  }

  /** How much longer the last pause keeps its room. */
  get keptMs(): number {
    return Math.max(0, ...this.#pauses.map(({ keptMs, over }) => keptMs * (1 - over)));
  }

  get room(): number {
    return this.#pauses.reduce((most, { room }) => Math.max(most, room), this.#room);
  }

  /**
   * A new height was signed.
   *
   * @param gained - how far the line has risen since the last one, less the heights between them
   */
  pass(gained: number, gapMs: number, { least, most }: { readonly least: number; readonly most: number }): void {
    const room = this.room + gained;
    const kept = this.#pauses.map(({ room, keptMs, over }) => ({
      room: room + gained,
      keptMs,
      // A second pause does not use up the first one: nothing was caught up in it.
      over: over + Math.min(gapMs / keptMs, 1 / KEPT_PAUSES),
    }));
    if (gained > 0) kept.push({ room: this.#room + gained, keptMs: Math.min(KEPT_PAUSES * gapMs, DAY_MS), over: 0 });
    this.#pauses = kept.filter(({ over }) => over < 1);
    this.#room = Math.max(least, Math.min(room, most));
  }
}

/** All times are by a clock that never goes back. */
export class HeightEstimate {
  readonly #ceiling: Line;
  readonly #twicePace: Line;
  #height: bigint;
  #seenMs: number;
  /** The usual pace is these heights in this time. Both fade within a day. */
  #heights: number;
  #tookMs: number;
  /** Heights by which the signatures fell behind the usual pace. The node may be too slow. */
  #behind: number;

  /** @param seenMs - when the chain was at the height of the budget */
  constructor(
    { height, pace, paceMs = UNSAID_PACE_MS, behind = 0, room = 0, keptMs = 0 }: HeightBudget,
    seenMs: number,
  ) {
    this.#height = height;
    this.#seenMs = seenMs;
    this.#tookMs = pace === 0 ? BLOCK_MS_MIN : paceMs;
    this.#heights = pace === 0 ? 1 : (pace * paceMs) / HOUR_MS;
    this.#behind = behind;
    this.#ceiling = new Line(Math.min(room, 2 * behind), { room, keptMs });
    this.#twicePace = new Line(2 * behind, { room: room * BLOCK_MS_MIN * 2 * this.#pace, keptMs });
  }

  /** The highest height at which the chain is known to have been. */
  get height(): bigint {
    return this.#height;
  }

  get seenMs(): number {
    return this.#seenMs;
  }

  /** Whether the last height was above twice the usual pace. */
  get isAheadOfPace(): boolean {
    return this.#twicePace.room < 0;
  }

  ceiling(nowMs: number): bigint {
    return this.#at(this.#ceiling, 1 / BLOCK_MS_MIN, nowMs);
  }

  atTwicePace(nowMs: number): bigint {
    return this.#at(this.#twicePace, 2 * this.#pace, nowMs);
  }

  /**
   * A higher height was signed. A height above a line does not raise it, because a request never
   * proves where the chain is.
   *
   * @param aheadMax - a mark that is further above a line counts as only this far
   */
  signed(height: bigint, nowMs: number, aheadMax: number): void {
    const heights = Number(height - this.#height);
    const gapMs = nowMs - this.#seenMs;
    const tookMs = Math.min(gapMs, heights * BLOCK_MS_MAX);
    const fade = Math.exp(-tookMs / DAY_MS);
    this.#behind = Math.max(0, this.#behind * fade + this.#pace * tookMs - heights);
    // Twice, because a slow node also makes the usual pace look slower than it is.
    const bounds = { least: -aheadMax, most: 2 * this.#behind };
    this.#ceiling.pass(gapMs / BLOCK_MS_MIN - heights, gapMs, bounds);
    this.#twicePace.pass(2 * this.#pace * gapMs - heights, gapMs, bounds);
    this.#heights = this.#heights * fade + heights;
    this.#tookMs = this.#tookMs * fade + tookMs;
    this.#height = height;
    this.#seenMs = nowMs;
  }

  /**
   * What a restart must know.
   *
   * @param wallOffsetMs - the wall clock less this estimate's clock
   */
  budget(wallOffsetMs: number): HeightBudget {
    const { room, keptMs } = this.#ceiling;
    const height = this.#height + BigInt(Math.floor(Math.min(0, room)));
    const timeMs = Math.max(1, this.#seenMs + wallOffsetMs);
    const pace = this.#pace * HOUR_MS;
    const learned = { pace, paceMs: this.#tookMs, behind: this.#behind };
    return { height, timeMs, ...learned, room: Math.max(0, room), keptMs };
  }

  /** Heights a millisecond. */
  get #pace(): number {
    return Math.min(this.#heights / this.#tookMs, 1 / BLOCK_MS_MIN);
  }

  #at(line: Line, heightsPerMs: number, nowMs: number): bigint {
    return this.#height + BigInt(Math.floor(line.room + (nowMs - this.#seenMs) * heightsPerMs));
  }
}
