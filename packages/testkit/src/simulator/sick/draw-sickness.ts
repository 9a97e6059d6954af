/** Draws a schedule in which t members stay healthy, and the faults of the others do not heal. */

import type { Illness, Plan } from '../plan.js';
import type { Random } from '../random.js';

/** The range of `Illness.ms` for each kind. */
const RANGES: readonly (readonly [Illness['kind'], number, number])[] = [
  ['slow-disk', 300, 2000],
  ['hung-disk', 0, 0],
  ['stuttering-disk', 600, 2500],
  ['starved-cpu', 250, 900],
  ['far', 300, 800],
  ['far-from-node', 300, 800],
  ['sends-nothing', 0, 0],
  ['hears-nothing', 0, 0],
  ['lossy', 200, 300],
  ['mute-leader', 0, 0],
];

export function withSickness(plan: Plan, random: Random): Plan {
  const illnesses = Array.from({ length: plan.members.length - plan.threshold }, (): Illness => {
    const [kind, low, high] = random.pick(RANGES);
    return { kind, ms: random.between(low, high), at: random.pick(['leader', 'leader', 'follower', 'node'] as const) };
  });
  const atMs = random.between(6000, 8000);
  const durationMs = atMs + (random.chance(0.1) ? 60_000 : 20_000);
  const harmless: Illness = { kind: random.pick(['hiccups', 'one-bad-link'] as const), ms: 45, at: 'leader' };
  return {
    ...plan,
    sickness: { atMs, illnesses: random.chance(0.15) ? [harmless] : illnesses },
    durationMs,
    blockMs: 1000,
    disk: 'records',
    network: { ...plan.network, jitterMs: Math.min(2, plan.network.jitterMs), datagrams: false },
    nodes: [],
    liars: [],
    faulty: [],
    faults: [],
    change: undefined,
    isFirstStart: false,
  };
}
