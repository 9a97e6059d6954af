/**
 * The chain, as the other validators see it. It changes its speed, and halts. A schedule lasts
 * seconds, so the hours in which the validator is away pass in a leap of all wall clocks.
 */

import { mayLeaveFirstOut, type Plan, type Turn } from './plan.js';
import type { Random } from './random.js';

const HOUR_MS = 3_600_000;
/** A little slower than the ceiling of 10 blocks a second, because simulated clocks run slow. */
const BLOCKS_MS: readonly number[] = [125, 150, 300, 600, 2600];
/** Slower than twice any pace that a cosigner learns. */
const SLOW_BLOCK_MS = 6000;

export class Chain {
  readonly #turns: readonly Turn[];

  constructor({ blockMs, turns = [] }: Plan) {
    this.#turns = [{ atMs: 0, leapMs: 0, heights: 1, blockMs }, ...turns];
  }

  height(nowMs: number): bigint {
    let height = 0;
    for (const [at, { atMs, heights, blockMs }] of this.#turns.entries()) {
      const untilMs = Math.min(nowMs, this.#turns[at + 1]?.atMs ?? nowMs);
      if (atMs <= nowMs) height += heights + (blockMs === 'halted' ? 0 : Math.floor((untilMs - atMs) / blockMs));
    }
    return BigInt(height);
  }

  /** How far the wall clocks have leapt until now. */
  leaptMs(nowMs: number): number {
    return this.#turns.reduce((sum, { atMs, leapMs }) => sum + (atMs <= nowMs ? leapMs : 0), 0);
  }
}

/** The same plan on a chain with turns, and with nodes that lag or catch up. */
export function withTurns(plan: Plan, random: Random): Plan {
  // A new store cannot know that its very first height is an old one.
  const oldMax = mayLeaveFirstOut(plan) ? 0 : 4;
  const nodes = plan.nodes.map((node) => ({
    ...node,
    lag: random.pick([0, 0, 2, 10]),
    catchesUp: random.below(oldMax + 1),
  }));
  // Most nodes behind on a much faster chain are two signs of a racing node, and that is refused.
  const speeds = nodes.length > 2 ? [SLOW_BLOCK_MS] : [...BLOCKS_MS, SLOW_BLOCK_MS];
  // A clock that is set back while its cosigner is down hides up to an hour each time.
  const jumps = plan.faults.filter(({ kind }) => kind === 'clock-jump').length;
  const turns = Array.from({ length: 1 + random.below(3) }, (): Turn => {
    const leapMs = random.pick([0, 60_000, 8 * HOUR_MS, 21 * 24 * HOUR_MS]);
    const made = Math.floor(Math.max(0, leapMs - jumps * HOUR_MS) / random.pick(speeds));
    return {
      atMs: random.between(0, plan.durationMs),
      leapMs,
      heights: random.chance(0.2) ? 0 : made,
      blockMs: random.chance(0.2) ? 'halted' : random.pick(BLOCKS_MS),
    };
  });
  return { ...plan, nodes, turns: turns.sort((a, b) => a.atMs - b.atMs) };
}
