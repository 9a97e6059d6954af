/** Operators take a chain out of one cosigner's settings for a while, and reload. */

import type { Fault, Plan } from './plan.js';
import type { Random } from './random.js';

const REMOVALS_MAX = 6;

/** The same plan with removals. Every chain is back when the faults stop. */
export function withRemovedChains(plan: Plan, random: Random): Plan {
  const removals = Array.from({ length: 1 + random.below(REMOVALS_MAX) }, (): Fault => {
    const atMs = random.between(0, plan.durationMs);
    const forMs = Math.min(random.pick([1, 20, 300, 3000]), plan.durationMs - atMs);
    return { atMs, kind: 'chain-removed', name: random.pick(plan.members), chainId: random.pick(plan.chains), forMs };
  });
  return { ...plan, faults: [...plan.faults, ...removals].sort((a, b) => a.atMs - b.atMs) };
}
