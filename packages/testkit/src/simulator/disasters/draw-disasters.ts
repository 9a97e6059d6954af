/** Turns the plan of a seed into one of disasters. What happens in them is drawn while it runs. */

import type { NodePlan, Plan } from '../plan.js';
import type { Random } from '../random.js';

/** Seven members take several times as long as five, and reach no other rule. */
const MEMBERS_MAX = 5;

export function withDisasters(drawn: Plan, random: Random): Plan {
  const plan =
    drawn.members.length > MEMBERS_MAX ? { ...drawn, members: drawn.members.slice(0, 3), threshold: 2 } : drawn;
  const nodeOf = (chainId: string, at: number, contrary: number): NodePlan => ({
    name: `node-${at + 1}`,
    chainId,
    home: random.pick(plan.members),
    contrary,
    extensions: random.chance(0.3),
    patienceMs: random.pick([300, 600]),
    // The first height of a new store may be left out. The chain goes on, and so does the node.
    fickle: 0.8,
  });
  const nodes = plan.chains.map((chainId, at) => nodeOf(chainId, at, 0));
  if (random.chance(0.4)) nodes.push(nodeOf(random.pick(plan.chains), nodes.length, 0.5));
  return {
    ...plan,
    disasters: random.pick([1, 1, 2, 2, 3]),
    disk: 'records',
    curve: 'fast',
    raft: 'sound',
    isTraced: false,
    isFirstStart: false,
    network: { ...plan.network, datagrams: false },
    nodes,
    turns: [],
    liars: [],
    faulty: [],
    faults: [],
    change: undefined,
  };
}
