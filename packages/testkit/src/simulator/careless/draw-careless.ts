/** Draws the plan of a careless operator. Each act has its own seed, so a plan can be shortened. */

import type { ActKind, CarelessPlan, Plan } from '../plan.js';
import type { Random } from '../random.js';

/** A kind that is listed more often is drawn more often. */
const ACTS = [
  'move',
  'move',
  'pause',
  'pause',
  'pause',
  'outage',
  'snapshots',
  'unlist',
  'unlist',
  'old-file',
  'old-file',
  'typo',
  'typo',
  'routine',
  'reset',
  'rotate',
  'change',
  'change',
  'recover',
] as const;
const BEGINNINGS = ['standby', 'standby', 'standby', 'floor', 'early-floor', 'never-signed'] as const;
const SIZES = [
  [3, 2],
  [3, 2],
  [3, 2],
  [4, 3],
  [4, 3],
  [5, 3],
] as const;

export function withCarelessOperator(plan: Plan, random: Random, size?: readonly [number, number]): Plan {
  const [n, threshold] = size ?? random.pick(SIZES);
  const members = Array.from({ length: n }, (_, at) => `c${at + 1}`);
  const skewMs = random.pick([0, 0, 200, 1400, 60_000]);
  const mishapsMax = random.pick([0, 1, 2, 4]);
  // A few kinds that follow each other again and again reach states that an even mix does not.
  const kinds: readonly ActKind[] = random.chance(0.3) ? ACTS : ['move', ...random.some(ACTS, 3)];
  const careless: CarelessPlan = {
    beginning: random.pick(BEGINNINGS),
    endpoints: Array.from({ length: random.pick([0, 1, 1, 1, 2]) }, () =>
      random.pick([[0], [0], [0], [4], [20], [0, 4], [0, 20]]),
    ),
    skewsMs: members.map(() => Math.round(random.between(-skewMs, skewMs))),
    acts: Array.from({ length: 3 + random.below(4) }, () => ({
      kind: random.pick(kinds),
      seed: random.below(2 ** 30),
      mishaps: random.below(mishapsMax + 1),
    })),
    blind: random.chance(0.25) ? random.some(members, n - 1) : [],
    keptBlocks: random.chance(0.4) ? random.pick([25, 35]) : undefined,
  };
  return { ...plan, members, threshold, faults: [], network: { ...plan.network, datagrams: false }, careless };
}

export function* smallerCareless(plan: CarelessPlan): Generator<CarelessPlan> {
  const { acts, endpoints, skewsMs } = plan;
  for (const act of acts) yield { ...plan, acts: acts.filter((each) => each !== act) };
  for (const [at, act] of acts.entries())
    if (act.mishaps > 0) yield { ...plan, acts: acts.with(at, { ...act, mishaps: act.mishaps - 1 }) };
  for (const at of endpoints.keys()) yield { ...plan, endpoints: endpoints.toSpliced(at, 1) };
  if (skewsMs.length > 0) yield { ...plan, skewsMs: [] };
}
