/**
 * Runs clusters under random schedules. A failure names its seed, and
 * `new Schedule(seed).run()` repeats it exactly. Two checkers watch the cluster. The
 * trace checker, which knows nothing about the core, checks every event. The checker in this folder
 * checks the cluster after every step.
 */
import { describe, expect, it } from 'vitest';
import { type Outcome, Schedule } from './schedule.js';

const SCHEDULES = 600;
const GROUP = 50;

function runSeed(seed: number): Outcome {
  try {
    return new Schedule(seed).run();
  } catch (cause) {
    throw new Error(`seed ${seed}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

function runGroup(first: number): (of: (outcome: Outcome) => number) => number {
  const outcomes: Outcome[] = [];
  for (let seed = first; seed < first + GROUP; seed += 1) outcomes.push(runSeed(seed));
  return (of) => outcomes.reduce((total, outcome) => total + of(outcome), 0);
}

describe('a cluster under loss, reordering, crashes, cut links and slow disks', () => {
  for (let first = 0; first < SCHEDULES; first += GROUP) {
    it(`stays safe, and serves again when the faults stop: seeds ${first} to ${first + GROUP - 1}`, () => {
      const sum = runGroup(first);
      // Fails if there are so few or so many faults that the interesting cases never happen.
      expect(sum(({ committed }) => committed)).toBeGreaterThan(20 * GROUP);
      expect(sum(({ leaders }) => leaders)).toBeGreaterThan(3 * GROUP);
      expect(sum(({ truncations }) => truncations)).toBeGreaterThan(10);
      expect(sum(({ truncationsInFlight }) => truncationsInFlight)).toBeGreaterThan(5);
      expect(sum(({ snapshots }) => snapshots)).toBeGreaterThan(10);
    });
  }
});
