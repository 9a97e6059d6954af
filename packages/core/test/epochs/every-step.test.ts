/**
 * Something goes wrong in the middle of a change of epoch. A step is one thing that one cosigner
 * does: it takes a frame, ends a write, or computes. `npm run suite scenarios` tries some steps of each
 * change, and `npm run suite every-step` tries them all.
 */

import { describe, expect, it } from 'vitest';
import { rememberCurve } from '../../../../test/support/remember-curve.js';
import type { EpochChange } from '../../src/gen/cosigner/cosigner.js';
import { EpochCluster } from './epoch-cluster.js';

rememberCurve();

interface Plan {
  readonly name: string;
  readonly members: readonly string[];
  readonly threshold: number;
}

const OLD = ['a', 'b', 'c'];
const PLANS: readonly Plan[] = [
  { name: 'new shares for 2 of 3', members: OLD, threshold: 2 },
  { name: 'a new member for 2 of 3', members: ['a', 'b', 'd'], threshold: 2 },
  { name: 'from 2 of 3 to 3 of 5', members: [...OLD, 'd', 'e'], threshold: 3 },
];
const IS_EVERY_STEP = process.env.MODE === 'every-step';
const SAMPLES = 6;
/** Simulated time. The harness draws the time before an election between 200 and 400 ms. */
const ELECTION_MS_MAX = 400;

describe.each(PLANS)('$name, at any step', (plan) => {
  const { members } = plan;
  const newcomers = members.filter((name) => !OLD.includes(name));
  const everybody = [...OLD, ...newcomers];
  const isOver = (cluster: EpochCluster) => members.every((name) => cluster.core(name).status().change === undefined);
  const epochOf = (cluster: EpochCluster, name: string) => cluster.core(name).status().epoch.number;

  function begin(): { cluster: EpochCluster; change: EpochChange } {
    const cluster = new EpochCluster(OLD, 2, newcomers);
    expect(cluster.vote('a', 1n)).toBe('signed');
    const change = cluster.change(members, plan.threshold, ['a', 'b']);
    cluster.authorise(change, members);
    return { cluster, change };
  }

  /** Makes the change again and again, and stops it a little later each time. */
  function* interrupted(): Generator<{ cluster: EpochCluster; change: EpochChange; when: string }> {
    const whole = begin().cluster;
    let steps = 0;
    whole.until(() => ++steps > 0 && isOver(whole));
    const tries = IS_EVERY_STEP ? steps : SAMPLES;
    for (let at = 0; at < tries; at++) {
      const { cluster, change } = begin();
      const step = Math.round((at / (tries - 1)) * (steps - 1));
      let left = step;
      cluster.until(() => left-- === 0);
      yield { cluster, change, when: `after ${step} of ${steps} steps` };
    }
    if (IS_EVERY_STEP) console.log(`${steps} steps`);
  }

  it.each(everybody)('%s dies for good: the others sign within an election, and go on', (dead) => {
    const asked = OLD.find((name) => name !== dead && members.includes(name)) ?? '';
    for (const { cluster, when } of interrupted()) {
      cluster.kill(dead);
      const deathMs = cluster.nowMs;
      expect(cluster.vote(asked, 2n), when).toBe('signed');
      expect(cluster.nowMs - deathMs, when).toBeLessThanOrEqual(ELECTION_MS_MAX);
      // The change may go on without the dead one.
      cluster.run(1000);
      expect(cluster.vote(asked, 2n, 2), when).toBe('denied');
      expect(cluster.vote(asked, 3n), when).toBe('signed');
    }
  });

  it('everybody dies and starts again: the change goes on by itself', () => {
    for (const { cluster, change, when } of interrupted()) {
      for (const name of everybody) cluster.kill(name);
      for (const name of everybody) cluster.start(name);
      // An operator gets no confirmation for a yes that is not on disk yet, and types it again.
      const unconfirmed = members.filter(
        (name) => epochOf(cluster, name) < 2 && cluster.core(name).status().change === undefined,
      );
      cluster.authorise(change, unconfirmed);
      cluster.until(() => isOver(cluster));
      for (const name of members) expect(epochOf(cluster, name), when).toBe(2);
      expect(cluster.vote('a', 1n, 2), when).toBe('denied');
      expect(cluster.vote('a', 2n), when).toBe('signed');
    }
  });

  it('everybody withdraws: one of the two epochs signs, and another change can follow', () => {
    const epochs = new Set<number>();
    for (const { cluster, when } of interrupted()) {
      for (const name of members) cluster.input(name, (core) => core.withdrawFromChange(() => {}));
      cluster.run(1500);
      const latest = Math.max(...cluster.epochs());
      epochs.add(latest);
      const inside = everybody.filter((name) => epochOf(cluster, name) === latest);
      const dealers = inside.slice(0, latest === 2 ? plan.threshold : 2);
      const [asked = ''] = inside;
      expect(cluster.vote(asked, 2n), when).toBe('signed');
      cluster.authorise(cluster.change(inside, Math.floor(inside.length / 2) + 1, dealers), inside);
      cluster.until(() => inside.every((name) => epochOf(cluster, name) === latest + 1));
      expect(cluster.vote(asked, 2n, 2), when).toBe('denied');
      expect(cluster.vote(asked, 3n), when).toBe('signed');
    }
    expect([...epochs].sort()).toEqual([1, 2]);
  });
});
