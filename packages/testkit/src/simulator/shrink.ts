/**
 * Makes a failing plan smaller as long as it breaks the same rule: fewer faults, nodes, liars and
 * lies, and less time.
 */

import { smallerCareless } from './careless/draw-careless.js';
import { cosignersOf } from './epochs.js';
import type { Plan } from './plan.js';
import { runPlan } from './world.js';
import type { Report } from './world-events.js';

const RUNS_MAX = 400;

/** @returns the smallest plan found; the plan itself when it does not fail */
export async function shrink(plan: Plan): Promise<Plan> {
  const first = await runPlan(plan);
  if (first.violation === undefined) return plan;
  const { rule } = first.violation;
  let best = plan;
  let runs = 0;
  const fails = async (candidate: Plan): Promise<boolean> => {
    if (runs++ >= RUNS_MAX) return false;
    return isSame(await runPlan(candidate), rule);
  };
  for (let isSmaller = true; isSmaller && runs < RUNS_MAX;) {
    isSmaller = false;
    for (const each of smaller(best)) {
      const candidate = withoutStrangers(each);
      if (!(await fails(candidate))) continue;
      best = candidate;
      isSmaller = true;
      break;
    }
  }
  return best;
}

/** Without a change, nobody is left to whom the faults of its new members happen. */
function withoutStrangers(plan: Plan): Plan {
  const known = new Set(cosignersOf(plan));
  const faults = plan.faults.filter((fault) => !('name' in fault) || known.has(fault.name));
  return faults.length === plan.faults.length ? plan : { ...plan, faults };
}

function isSame({ violation }: Report, rule: string): boolean {
  return violation?.rule === rule;
}

/** Smaller plans to try. Those that leave out most come first. */
function* smaller(plan: Plan): Generator<Plan> {
  const { faults, nodes, liars, durationMs, chains, turns = [], disasters, careless } = plan;
  if (careless !== undefined) {
    for (const each of smallerCareless(careless)) yield { ...plan, careless: each };
    return;
  }
  // Disasters are drawn while they run. Any other change of the plan tells another story.
  if (disasters !== undefined) {
    if (disasters > 1) yield { ...plan, disasters: disasters - 1 };
    return;
  }
  for (let size = faults.length; size >= 1; size = Math.floor(size / 2)) {
    for (let at = 0; at + size <= faults.length; at += size) {
      yield { ...plan, faults: faults.filter((_, index) => index < at || index >= at + size) };
    }
  }
  for (const turn of turns) yield { ...plan, turns: turns.filter((each) => each !== turn) };
  for (const node of nodes) if (nodes.length > 1) yield { ...plan, nodes: nodes.filter((each) => each !== node) };
  if (chains.length > 1) {
    const kept = chains.slice(0, 1);
    yield { ...plan, chains: kept, nodes: nodes.filter(({ chainId }) => kept.includes(chainId)) };
  }
  for (const liar of liars) {
    yield { ...plan, liars: liars.filter((each) => each !== liar) };
    for (const lie of liar.lies) {
      if (liar.lies.length === 1) continue;
      const lies = liar.lies.filter((each) => each !== lie);
      yield { ...plan, liars: liars.map((each) => (each === liar ? { ...liar, lies } : each)) };
    }
  }
  const { change } = plan;
  if (change !== undefined) {
    yield { ...plan, change: undefined };
    const { withdrawAfterMs, dealersAfter, following } = change;
    if (following !== undefined) yield { ...plan, change: { ...change, following: undefined } };
    const never = { withdrawAfterMs: undefined, dealersAfter: undefined };
    if (withdrawAfterMs !== undefined) yield { ...plan, change: { ...change, ...never } };
    if (dealersAfter !== undefined) yield { ...plan, change: { ...change, dealersAfter: undefined } };
  }
  if (durationMs > 400)
    yield { ...plan, durationMs: durationMs * 0.7, faults: faults.filter(({ atMs }) => atMs < durationMs * 0.7) };
  if (plan.network.datagrams) yield { ...plan, network: { ...plan.network, datagrams: false } };
  for (const node of nodes) {
    if (node.extensions)
      yield { ...plan, nodes: nodes.map((each) => (each === node ? { ...node, extensions: false } : each)) };
    if (node.fickle > 0) yield { ...plan, nodes: nodes.map((each) => (each === node ? { ...node, fickle: 0 } : each)) };
  }
}
