// New key shares for many chains, while all of them vote at half of the cluster's capacity.

import { sleep } from '../../support/cluster.mjs';
import { refreshShares } from '../../support/members.mjs';
import { NAMES, THREE_OF_FIVE } from '../fleet-cluster.mjs';
import { askingAgain, summary, votesOf } from '../nodes.mjs';
import { Rig } from '../rig.mjs';
import { findCapacity } from './capacity.mjs';
import { BLOCK_MS, fixed } from './cells.mjs';

const CHAINS = 200;
/** A cold cluster may carry ten votes a second. Half of that, spread over all chains, makes blocks of 80 s. */
const QUICK_CHAINS = 25;

export const ofThree = (options) => refresh(options, { names: NAMES, threshold: 2 });
export const ofFive = (options) => refresh(options, THREE_OF_FIVE);

/** @param {import('./cells.mjs').Options} options */
async function refresh({ program, quick }, members) {
  await using rig = new Rig(program);
  const { chains, cluster } = await rig.serve(quick ? QUICK_CHAINS : CHAINS, members);
  const loadOf = (rate, voting = chains) => votesOf(voting, (2 * BLOCK_MS * voting.length) / rate);
  await rig.run(loadOf(50), quick ? 2 : 16);
  const { capacity } = await findCapacity(rig, (rate) => loadOf(rate, chains.slice(0, rate / 2)), quick ? 1 : 5);
  if (capacity === 0) throw new Error('this machine carries none of the loads, so it has no half of a capacity');
  const loads = askingAgain(loadOf(capacity / 2));
  const [{ blockMs }] = loads;
  // Nodes that lost their connection in the last step get it back first.
  await rig.run(loads, 4);
  const control = await rig.run(loads, quick ? 2 : 15);
  await rig.nodes.start(loads);
  await refreshShares(cluster);
  await sleep(blockMs + 3000);
  await rig.nodes.stop();
  const { samples } = await rig.nodes.take();
  const size = `${members.threshold}-of-${members.names.length}`;
  return [
    {
      what: `refresh of ${chains.length} chains, ${size}, blocks of ${fixed(blockMs / 1000)} s: missed, asked again, slowest in ms`,
      ours: costOf(samples),
      goal: '0 missed',
      isMet: summary(samples).missed === 0,
    },
    { what: 'the same load just before, without a refresh', ours: costOf(control.samples) },
  ];
}

function costOf(samples) {
  const { missed, due } = summary(samples);
  const again = samples.filter(({ isAskedAgain }) => isAskedAgain).length;
  return `${missed} of ${due}, ${again}, ${fixed(Math.max(...samples.map(({ tookMs = 0 }) => tookMs)))}`;
}
