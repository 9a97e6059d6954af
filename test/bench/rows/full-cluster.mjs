// A cluster with as many chains as it may have: its start, its capacity, and what it does beyond that.

import { CHAINS_MAX } from '@quorumsign/home';
import { askingAgain, summary, votesOf } from '../nodes.mjs';
import { Rig, withRig } from '../rig.mjs';
import { residentMiB } from '../usage.mjs';
import { findCapacity } from './capacity.mjs';
import { BLOCK_MS, FLOOD_BYTES, fixed, noneMissed } from './cells.mjs';

const HIGH = 10;

/** @param {import('./cells.mjs').Options} options */
export async function fullCluster({ program, quick }) {
  const one = await withRig(program, (rig) => rig.serve(1));
  await using rig = new Rig(program);
  const high = (await rig.nodes.listen(HIGH)).map((chain) => ({ ...chain, settings: { priority: 'high' } }));
  const others = await rig.nodes.listen(CHAINS_MAX - HIGH - 1);
  const flooder = await rig.nodes.listen(1, { bare: true });
  const { cluster, processes, readyMs } = await rig.startCluster([...high, ...others, ...flooder]);
  // When all chains vote, more load comes from shorter blocks. A bare node sends no pings, so it always votes.
  const loadOf = (rate, flood = votesOf(flooder, BLOCK_MS)) => {
    const rest = rate - 2 * (HIGH + 1);
    const voting = others.slice(0, Math.max(0, rest / 2));
    return [...votesOf(high, BLOCK_MS), ...flood, ...votesOf(voting, (2 * BLOCK_MS * voting.length) / rest)];
  };
  const [step, long] = quick ? [2, 2] : [5, 15];
  // Every chain has signed before memory is measured.
  await rig.run(votesOf([...high, ...others, ...flooder], 4000), quick ? 4 : 24);
  const { best } = await findCapacity(rig, loadOf, step);
  const overload = 2 * Math.round(best);
  const ofHigh = ({ samples }) => summary(samples.filter(({ chain }) => chain < HIGH));
  const elections = await cluster.countElections();
  const twice = await rig.run(loadOf(overload), long);
  const flooded = await rig.run(loadOf(overload, votesOf(flooder, 0, { bytes: FLOOD_BYTES })), long);
  const insisted = await rig.run(askingAgain(loadOf(overload)), long);
  const resident = Math.max(...processes.map(residentMiB));
  const mostInTime = (what, { samples }) => {
    const inTime = samples.filter(({ isMissed }) => !isMissed).length / long;
    return { what, ours: fixed(inTime), goal: '≥ 80 %', isMet: inTime >= 0.8 * best };
  };
  return [
    { what: `${CHAINS_MAX} chains: most votes in time each second`, ours: fixed(best) },
    mostInTime(`the same when ${overload} are asked for`, twice),
    mostInTime('the same when nodes also ask again', insisted),
    noneMissed(`${HIGH} chains of high priority there: missed votes, p99 in ms`, ofHigh(twice)),
    noneMissed('the same when nodes ask again', ofHigh(insisted)),
    noneMissed('the same beside a flood of 1 MiB extensions', ofHigh(flooded)),
    { what: 'elections under these three loads', ours: `${await elections()}` },
    {
      what: `${CHAINS_MAX} chains: memory of the largest cosigner, MiB`,
      ours: resident.toFixed(0),
      goal: '≤ 256',
      isMet: resident <= 256,
    },
    {
      what: `start with 1 and ${CHAINS_MAX} chains, s`,
      ours: `${fixed(one.readyMs / 1000)}, ${fixed(readyMs / 1000)}`,
      goal: '≤ 5 more',
      isMet: readyMs - one.readyMs <= 5000,
    },
  ];
}
