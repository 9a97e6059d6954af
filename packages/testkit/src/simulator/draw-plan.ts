/**
 * Draws the plan of a seed.
 *
 * This is swarm testing: each seed leaves out most kinds of faults and has many of the others. Many
 * schedules with a few kinds each find more bugs than schedules in which everything goes wrong at
 * once.
 */

import { withCarelessOperator } from './careless/draw-careless.js';
import { withTurns } from './chain.js';
import { withDisasters } from './disasters/draw-disasters.js';
import { drawChange, drawDealersAfter, drawFaultsOfChange, drawFaultyNewcomers, drawFollowing } from './draw-change.js';
import { withEndpoints } from './endpoints.js';
import { LIES, type Lie } from './liar.js';
import { withNextKeys } from './next-keys.js';
import type { Fault, NodePlan, Plan } from './plan.js';
import { Random } from './random.js';
import { withRemovedChains } from './removed-chains.js';
import { withReset } from './resets.js';
import { withSickness } from './sick/draw-sickness.js';

export interface PlanOptions {
  readonly raft?: 'sound' | 'broken';
  /** `store`: every schedule uses the store's own format on simulated blocks; default drawn. */
  readonly disk?: 'records' | 'store';
  readonly curve?: 'fast' | 'ed25519';
  /** The only kinds of faults that happen, apart from those of `faulty`; default drawn. */
  readonly faults?: readonly FaultKind[];
  /** Largest number of faults. If `faults` is given, there are exactly that many. Default 8. */
  readonly faultsMax?: number;
  /** The lies of every liar. As many cosigners lie as the safety margin allows. Default drawn. */
  readonly lies?: readonly Lie[];
  /**
   * Cosigners that are cloned or come back on an older disk. If `lies` is given, they lie too.
   * Default drawn.
   */
  readonly faulty?: readonly string[];
  /** Members and threshold; default drawn. */
  readonly size?: readonly [members: number, threshold: number];
  /** Default drawn. */
  readonly network?: Plan['network'];
  /** How often a node asks for another block than the others, 0 to 1; default drawn. */
  readonly contrary?: number;
  /** How often the chains have RPC endpoints, 0 to 1; default 0.1, and 0 beside `faults`. */
  readonly endpoints?: number | undefined;
  /** How often the chains replace their keys, 0 to 1; default 0.1, and 0 beside `faults`. */
  readonly rotations?: number | undefined;
  /** How often chains are removed for a while, 0 to 1; default 0.1, and 0 beside `faults`. */
  readonly removals?: number | undefined;
  /** How often the keys pass to another epoch, 0 to 1; default 0.2. */
  readonly changes?: number;
  /** How often disks are lost, 0 to 1; default 1/6, or 0 if `faults` is given. */
  readonly lostDisks?: number;
  /**
   * How often all cosigners start for the first time, 0 to 1; default 0.1, or 0 if `faults` is
   * given.
   */
  readonly firstStarts?: number;
  /** How long things go wrong, ms; default drawn. */
  readonly durationMs?: number;
  /** How often Raft's events are checked in a schedule that allows it, 0 to 1; default 0.25. */
  readonly traced?: number;
  /** How often the chain changes its speed, halts and leaps ahead, 0 to 1; default 0.25. */
  readonly turns?: number;
  /** How often operators reset a chain, 0 to 1; default 0.1, or 0 if `faults` is given. */
  readonly resets?: number;
  /** How often the schedule is one of disasters and recoveries, 0 to 1; default 0. */
  readonly recoveries?: number;
  /** How often the schedule is that of a careless operator, 0 to 1; default 0. */
  readonly careless?: number | undefined;
  /** How often all but t members fall sick for good, 0 to 1; default 0. */
  readonly sick?: number | undefined;
}

/**
 * Members and threshold. A size that is listed more often is drawn more often. The safety margins
 * 2t − n − 1 are 0, 1, 2, 0 and 2.
 */
const SIZES: readonly (readonly [members: number, threshold: number])[] = [
  [3, 2],
  [3, 2],
  [3, 2],
  [3, 2],
  [3, 2],
  [4, 3],
  [4, 3],
  [4, 3],
  [5, 4],
  [5, 3],
  [7, 5],
];
const FAULTS_MAX = 8;

export type FaultKind = keyof typeof FAULTS;

type FaultMaker = (random: Random, names: readonly string[], atMs: number) => Fault;

/** Faults of machines and networks. None of them makes a cosigner lie or forget. */
const FAULTS = {
  kill: (random, names, atMs) => {
    const afterEffects = random.chance(0.7) ? 1 + random.below(30) : 0;
    return { atMs, kind: 'kill', name: random.pick(names), afterEffects, forMs: random.between(10, 1500) };
  },
  'power-loss': (random, names, atMs) => {
    const afterEffects = random.chance(0.7) ? 1 + random.below(30) : 0;
    return { atMs, kind: 'power-loss', name: random.pick(names), afterEffects, forMs: random.between(100, 2000) };
  },
  pause: (random, names, atMs) => ({
    atMs,
    kind: 'pause',
    name: random.pick(names),
    forMs: random.between(50, 2500),
  }),
  cut: (random, names, atMs) => {
    const from = random.pick(names);
    const to = random.pick(names.filter((name) => name !== from));
    return { atMs, kind: 'cut', from, to, oneWay: random.chance(0.5), forMs: random.between(100, 2000) };
  },
  isolate: (random, names, atMs) => ({
    atMs,
    kind: 'isolate',
    name: random.pick(names),
    forMs: random.between(200, 3000),
  }),
  'slow-network': (random, names, atMs) => {
    const byMs = random.between(5, 400);
    return { atMs, kind: 'slow-network', name: random.pick(names), byMs, forMs: random.between(300, 3000) };
  },
  'slow-disk': (random, names, atMs) => {
    const byMs = random.between(5, 600);
    return { atMs, kind: 'slow-disk', name: random.pick(names), byMs, forMs: random.between(300, 3000) };
  },
  'disk-fails': (random, names, atMs) => ({ atMs, kind: 'disk-fails', name: random.pick(names) }),
  'disk-full': (random, names, atMs) => ({
    atMs,
    kind: 'disk-full',
    name: random.pick(names),
    forMs: random.between(300, 2000),
  }),
  'clock-jump': (random, names, atMs) => ({
    atMs,
    kind: 'clock-jump',
    name: random.pick(names),
    byMs: random.between(-3_600_000, 3_600_000),
  }),
  transfer: (_random, _names, atMs) => ({ atMs, kind: 'transfer' }),
} satisfies Readonly<Record<string, FaultMaker>>;

export function drawPlan(seed: number, options: PlanOptions = {}): Plan {
  const steady = drawSteadyPlan(seed, options);
  const ofCareless = new Random(seed).fork('careless');
  if (ofCareless.chance(options.careless ?? 0)) return withCarelessOperator(steady, ofCareless, options.size);
  const ofSickness = new Random(seed).fork('sick');
  if (ofSickness.chance(options.sick ?? 0)) return withSickness(steady, ofSickness);
  const ofDisasters = new Random(seed).fork('recoveries');
  if (ofDisasters.chance(options.recoveries ?? 0)) return withDisasters(steady, ofDisasters);
  const usual = options.faults === undefined ? 0.1 : 0;
  const additions = [
    ['reset', options.resets ?? usual, withReset],
    ['turns', options.turns ?? 0.25, withTurns],
    ['endpoints', options.endpoints ?? usual, withEndpoints],
    ['rotations', options.rotations ?? usual, withNextKeys],
    ['removals', options.removals ?? usual, withRemovedChains],
  ] as const;
  return additions.reduce((plan, [name, share, add]) => {
    const random = new Random(seed).fork(name);
    return random.chance(share) ? add(plan, random) : plan;
  }, steady);
}

function drawSteadyPlan(seed: number, options: PlanOptions): Plan {
  const random = new Random(seed).fork('plan');
  const [n, threshold] = random.pick(options.size === undefined ? SIZES : [options.size]);
  const members = Array.from({ length: n }, (_, at) => `c${at + 1}`);
  const chains = random.chance(0.25) ? ['chain-1', 'chain-2'] : ['chain-1'];
  const disk = options.disk ?? (random.chance(0.04) ? 'store' : 'records');
  const curve = options.curve ?? (random.chance(0.01) ? 'ed25519' : 'fast');
  const durationMs =
    options.durationMs ?? (random.chance(0.1) ? random.between(2000, 8000) : random.between(500, 1800));
  const margin = 2 * threshold - n - 1;
  const drawn = random.chance(0.5) ? random.below(margin + 1) : 0;
  const some = new Random(seed).fork('faulty').some(members, options.lies === undefined ? drawn : margin);
  const faulty = options.faulty ?? members.filter((name) => some.includes(name));
  const liars = (options.faulty === undefined || options.lies !== undefined ? faulty : [])
    .filter(() => options.lies !== undefined || random.chance(0.7))
    .map((name) => ({ name, lies: options.lies ?? subset(LIES, 0.35, random) }));
  const { raft = 'sound' } = options;
  const quiet = random.chance(0.3);
  const nodes = Array.from(
    { length: 1 + random.below(3) },
    (_, at): NodePlan => ({
      name: `node-${at + 1}`,
      chainId: chains[at % chains.length] ?? 'chain-1',
      home: random.pick(members),
      contrary: random.pick(options.contrary === undefined ? [0, 0, 0.1, 0.5] : [options.contrary]),
      extensions: random.chance(0.3),
      patienceMs: random.pick([300, 1000, 3000, 5000]),
      fickle: random.pick([0, 0, 0.2]),
    }),
  );
  const plan: Omit<Plan, 'change' | 'isFirstStart'> = {
    seed,
    members,
    threshold,
    chains,
    durationMs,
    disk,
    curve,
    raft,
    isTraced: raft === 'sound' && faulty.length === 0 && random.chance(options.traced ?? 0.25),
    network: options.network ?? {
      latencyMs: random.pick([0.2, 0.2, 1, 10]),
      jitterMs: random.pick([0.2, 2, 20]),
      datagrams: random.chance(0.1),
    },
    clockRates: members.map(() => (quiet ? 1 : random.between(0.9, 1.1))),
    blockMs: random.pick([150, 300, 600]),
    nodes,
    liars,
    faulty,
    faults: drawFaults({
      random,
      members,
      faulty,
      durationMs,
      disk,
      only: options.faults,
      max: options.faultsMax ?? FAULTS_MAX,
    }),
  };
  // The changes have their own random numbers. So schedules without a change stay the same.
  const ofChange = new Random(seed).fork('change');
  const first = ofChange.chance(options.changes ?? 0.2) ? drawChange(plan, ofChange) : undefined;
  const usual =
    options.faults === undefined ? { firstStarts: 0.1, lostDisks: 1 / 6 } : { firstStarts: 0, lostDisks: 0 };
  const isFirstStart = new Random(seed).fork('first start').chance(options.firstStarts ?? usual.firstStarts);
  const ofLost = new Random(seed).fork('lost');
  const lostDisks = (spare: number) =>
    !isFirstStart && ofLost.chance(options.lostDisks ?? usual.lostDisks) ? drawLostDisks(plan, spare, ofLost) : [];
  if (first === undefined) {
    const lost = lostDisks(n - threshold);
    const all = [...plan.faults, ...lost].sort((a, b) => a.atMs - b.atMs);
    return { ...plan, faults: all, isTraced: plan.isTraced && lost.length === 0, change: undefined, isFirstStart };
  }
  const dealersAfter = drawDealersAfter(plan, first, new Random(seed).fork('another change'));
  const change = { ...first, dealersAfter };
  const ofNewcomers = new Random(seed).fork('newcomers');
  const newcomers = options.faulty === undefined ? drawFaultyNewcomers(plan, change, ofNewcomers) : [];
  const following = drawFollowing(
    { members, faulty: [...faulty, ...newcomers] },
    change,
    new Random(seed).fork('following'),
  );
  const epochs = [plan, change, ...(following === undefined ? [] : [following])];
  const faults = [
    ...plan.faults,
    ...lostDisks(Math.min(...epochs.map((epoch) => epoch.members.length - epoch.threshold))),
    ...(options.faults === undefined ? drawFaultsOfChange(change, durationMs, ofChange) : []),
    ...newcomers.flatMap((name) => drawFaultsOfFaulty(plan, name, ofNewcomers)),
  ];
  return {
    ...plan,
    isFirstStart,
    change: { ...change, following },
    faulty: [...faulty, ...newcomers],
    liars: [...liars, ...newcomers.map((name) => ({ name, lies: options.lies ?? subset(LIES, 0.35, ofNewcomers) }))],
    isTraced: false,
    faults: faults.sort((a, b) => a.atMs - b.atMs),
  };
}

function drawFaults(plan: {
  random: Random;
  members: readonly string[];
  faulty: readonly string[];
  durationMs: number;
  disk: string;
  only: readonly FaultKind[] | undefined;
  max: number;
}): Fault[] {
  const { random, members, faulty, durationMs, only, max } = plan;
  const makers: readonly FaultMaker[] =
    only?.map((kind) => FAULTS[kind]) ?? subset(Object.values(FAULTS), 0.35, random);
  const when = () => random.between(0, durationMs);
  const faults: Fault[] = [];
  if (makers.length > 0) {
    // Faults happen to all members, or to only two of them.
    const victims = random.chance(0.3) ? [random.pick(members), random.pick(members)] : members;
    const names = new Set(victims).size > 1 ? victims : members;
    for (let left = only === undefined ? random.below(max + 1) : max; left > 0; left--)
      faults.push(random.pick(makers)(random, names, when()));
  }
  for (const name of faulty) faults.push(...drawFaultsOfFaulty(plan, name, random));
  return faults.sort((a, b) => a.atMs - b.atMs);
}

/**
 * Draws members that lose their disks. Honest members can be among them.
 *
 * @param spare - as many as the cluster can always do without
 */
function drawLostDisks(
  { members, durationMs }: Pick<Plan, 'members' | 'durationMs'>,
  spare: number,
  random: Random,
): Fault[] {
  if (spare === 0) return [];
  const lost = random.some(members, 1 + random.below(spare));
  return lost.map((name) => ({ atMs: random.between(0, durationMs), kind: 'disk-lost', name }));
}

/**
 * Draws the faults of one faulty cosigner. They happen to no other, because only the safety margin
 * allows for them.
 */
function drawFaultsOfFaulty(
  { durationMs, disk }: { durationMs: number; disk: string },
  name: string,
  random: Random,
): Fault[] {
  const when = () => random.between(0, durationMs);
  const faults: Fault[] = [];
  if (random.chance(0.3)) faults.push({ atMs: when(), kind: 'disk-lies', name });
  // Damage in the last batch looks like a torn tail. So a cosigner may come back on an older disk.
  if (disk === 'store' && random.chance(0.4)) faults.push({ atMs: when(), kind: 'rot', name });
  if (random.chance(0.4)) faults.push({ atMs: when(), kind: 'clone', name, forMs: random.between(500, 5000) });
  if (random.chance(0.4)) {
    const atMs = when();
    faults.push({ atMs, kind: 'keep-image', name });
    const laterMs = random.between(atMs, durationMs);
    faults.push({ atMs: laterMs, kind: 'restore-image', name, forMs: random.between(10, 500) });
  }
  if (random.chance(0.5)) faults.push({ atMs: when(), kind: 'power-loss', name, afterEffects: 0, forMs: 200 });
  return faults;
}

function subset<T>(all: readonly T[], probability: number, random: Random): T[] {
  return all.filter(() => random.chance(probability));
}
