/**
 * Chooses random changes of epoch for a simulation plan, and faults during these changes. To "draw"
 * is to choose with the plan's seeded generator.
 */

import type { EpochOfPlan } from './epochs.js';
import type { ChangePlan, Fault, Plan, Resharing } from './plan.js';
import type { Random } from './random.js';

/** The sizes that a new epoch can have. 2-of-3 is listed twice, so it is drawn twice as often. */
const SIZES: readonly (readonly [members: number, threshold: number])[] = [
  [2, 2],
  [3, 2],
  [3, 2],
  [4, 3],
  [5, 3],
  [5, 4],
  [7, 5],
];
/** Longest time that a change of epoch takes without faults, ms. */
const CEREMONY_MS = 300;
const FAULTS_MAX = 3;

/**
 * Draws the first change of a plan. Returns undefined if no size in `SIZES` tolerates the plan's
 * faulty cosigners.
 */
export function drawChange(plan: Omit<Plan, 'change' | 'isFirstStart'>, random: Random): ChangePlan | undefined {
  const { faulty, durationMs, members } = plan;
  const resharing = drawResharing(plan, { faultyCount: faulty.length, namesUsed: members.length }, random);
  if (resharing === undefined) return undefined;
  return {
    atMs: random.between(50, 0.8 * durationMs),
    ...resharing,
    withdrawAfterMs: random.chance(0.3) ? random.between(0, CEREMONY_MS) : undefined,
    dealersAfter: undefined,
    following: undefined,
  };
}

/**
 * Draws a second change that follows the first, with a chance of one half. A withdrawn change gets
 * none.
 */
export function drawFollowing(
  { members, faulty }: Pick<Plan, 'members' | 'faulty'>,
  change: ChangePlan,
  random: Random,
): Resharing | undefined {
  if (change.withdrawAfterMs !== undefined || random.chance(0.5)) return undefined;
  const namesUsed = new Set([...members, ...change.members]).size;
  return drawResharing(change, { faultyCount: faulty.length, namesUsed }, random);
}

/**
 * Draws the members, the threshold and the dealers of the next epoch.
 *
 * @param namesUsed - how many of the names c1, c2, … are taken; new members get the next ones
 */
function drawResharing(
  { members, threshold }: EpochOfPlan,
  { faultyCount, namesUsed }: { readonly faultyCount: number; readonly namesUsed: number },
  random: Random,
): Resharing | undefined {
  const safeSizes = SIZES.filter(([n, t]) => 2 * t - n - 1 >= faultyCount);
  if (safeSizes.length === 0) return undefined;
  const isRefresh = random.chance(0.3);
  const [n, t] = isRefresh ? [members.length, threshold] : random.pick(safeSizes);
  const stayingCount = random.chance(0.2) ? 0 : Math.min(n, members.length - random.below(3));
  const staying = isRefresh ? members : random.some(members, stayingCount);
  const kept = members.filter((name) => staying.includes(name));
  const newcomers = Array.from({ length: n - kept.length }, (_, at) => `c${namesUsed + at + 1}`);
  const dealers = random.some(members, random.chance(0.6) ? threshold : members.length);
  return {
    members: [...kept, ...newcomers],
    threshold: t,
    dealers: members.filter((name) => dealers.includes(name)),
  };
}

/**
 * Draws the dealers of another change, for the case that the operators withdraw from the first one.
 */
export function drawDealersAfter(
  { members, threshold }: Pick<Plan, 'members' | 'threshold'>,
  { dealers, withdrawAfterMs }: ChangePlan,
  random: Random,
): readonly string[] | undefined {
  if (withdrawAfterMs === undefined || random.chance(0.4)) return undefined;
  const drawn = random.some(members, random.chance(0.6) ? threshold : members.length);
  const nextDealers = members.filter((name) => drawn.includes(name));
  // The same dealers would give the same change, and a withdrawn change cannot run again.
  return nextDealers.join() === dealers.join() ? undefined : nextDealers;
}

/**
 * Draws which new members are faulty. In half of the schedules none is. In the others, as many are
 * faulty as the new epoch can still tolerate.
 */
export function drawFaultyNewcomers(
  { members, faulty }: Pick<Plan, 'members' | 'faulty'>,
  change: ChangePlan,
  random: Random,
): string[] {
  const margin = 2 * change.threshold - change.members.length - 1;
  const newcomers = change.members.filter((name) => !members.includes(name));
  const staying = faulty.filter((name) => change.members.includes(name));
  return random.chance(0.5) ? random.some(newcomers, margin - staying.length) : [];
}

/** Draws faults of the cosigners that take part in the change, while it is under way. */
export function drawFaultsOfChange(
  { atMs, members, dealers }: ChangePlan,
  durationMs: number,
  random: Random,
): Fault[] {
  const parties = [...new Set([...members, ...dealers])];
  const drawAtMs = () => Math.min(durationMs, atMs + random.between(-10, CEREMONY_MS));
  return Array.from({ length: random.below(FAULTS_MAX + 1) }, (): Fault => {
    const name = random.pick(parties);
    switch (random.below(5)) {
      case 0:
        return {
          atMs: drawAtMs(),
          kind: 'kill',
          name,
          afterEffects: random.below(30),
          forMs: random.between(10, 1500),
        };
      case 1:
        return {
          atMs: drawAtMs(),
          kind: 'power-loss',
          name,
          afterEffects: random.below(30),
          forMs: random.between(100, 2000),
        };
      case 2:
        return { atMs: drawAtMs(), kind: 'isolate', name, forMs: random.between(200, 3000) };
      case 3:
        return { atMs: drawAtMs(), kind: 'pause', name, forMs: random.between(50, 2500) };
      default:
        return {
          atMs: drawAtMs(),
          kind: 'slow-disk',
          name,
          byMs: random.between(5, 600),
          forMs: random.between(300, 3000),
        };
    }
  });
}
