/**
 * When to ask for the next block. A poll that comes too early is wasted, and one that comes late
 * hides a second signer. So each poll comes a little earlier than the last, until one finds nothing.
 * That wastes about one request in two blocks. Pure.
 */

import { blockTimeMs } from '@quorumsign/base';
import type { DatedHeight } from '@quorumsign/core';
import { BLOCK_MS_MAX } from '../reading.js';

const SAMPLES_MAX = 10;
/** The first block has the time of the genesis file, so one interval says nothing. */
const SAMPLES_MIN = 4;
const UNSURE_BLOCK_MS_MAX = 500;
const BLOCK_MS_MIN = 50;
/** On a halted chain. So its next block is seen within 2 s. */
const RETRY_MS_MAX = 1500;
/** A slow chain may become fast at any time. */
const SLEEP_MS_MAX = 15_000;

export class Pace {
  #samples: readonly DatedHeight[] = [];
  #blockMs: number | undefined;
  /** Polls in a row that found a new block. High at first, when the polls may be a whole block late. */
  #hits = 3;
  #misses = 0;
  #dueMs = 0;

  /** The median of the last intervals between headers. */
  get blockMs(): number | undefined {
    return this.#blockMs;
  }

  sample({ height, timeMs }: DatedHeight): void {
    if (this.#samples.some((each) => each.height === height)) return;
    const all = [...this.#samples, { height, timeMs }].sort((a, b) => Number(a.height - b.height)).slice(-SAMPLES_MAX);
    const intervals = all.flatMap((each, index) => {
      const before = all[index - 1];
      return before === undefined ? [] : (each.timeMs - before.timeMs) / Number(each.height - before.height);
    });
    const median = blockTimeMs(intervals);
    this.#samples = all;
    this.#blockMs = median === undefined ? undefined : Math.min(BLOCK_MS_MAX, Math.max(1, median));
  }

  forget(): void {
    this.#samples = [];
  }

  /** @returns how long after `askedMs` the next poll is due */
  delayMs(askedMs: number, hasAdvanced: boolean): number {
    const known = Math.max(BLOCK_MS_MIN, this.#blockMs ?? UNSURE_BLOCK_MS_MAX);
    const blockMs = this.#samples.length < SAMPLES_MIN ? Math.min(known, UNSURE_BLOCK_MS_MAX) : known;
    const stepMs = Math.min(blockMs / 5, RETRY_MS_MAX);
    if (hasAdvanced) {
      this.#hits = this.#misses === 0 ? this.#hits + 1 : 1;
      this.#misses = 0;
      this.#dueMs = askedMs + blockMs - Math.min(blockMs / 3, (this.#hits * stepMs) / 5);
    } else if (this.#dueMs - askedMs < stepMs) {
      this.#misses++;
      this.#dueMs = askedMs + Math.min(RETRY_MS_MAX, stepMs * 1.5 ** Math.max(0, this.#misses - 2));
    }
    return Math.min(SLEEP_MS_MAX, this.#dueMs - askedMs);
  }
}
