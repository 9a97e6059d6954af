// One chain, in the first minute of voting of new processes. The signers
// take turns: a slow minute of the machine hits all alike, and none takes the CPUs from another.

import { sleep } from '../../support/cluster.mjs';
import { lead, NAMES } from '../fleet-cluster.mjs';
import { prevotesOf, summary, votesOf } from '../nodes.mjs';
import { startBare, startHorcrux, startReference } from '../other-signers.mjs';
import { figures, Rig } from '../rig.mjs';
import { BLOCK_MS, fixed, times } from './cells.mjs';

const PACE_MS = 25;
const TURN_SECONDS = 2;
/** Horcrux has no leader and no nonces when it first dials. Our cluster is waited for too. */
const HORCRUX_START_MS = 4000;

/** @param {import('./cells.mjs').Options} options */
export async function oneChain({ program, horcrux, quick }) {
  await using rig = new Rig(program);
  const own = await rig.serve(1);
  await lead(own.cluster, NAMES[0]);
  const single = await rig.serveBy(startReference, 1);
  const signers = [own, single];
  if (horcrux !== undefined) {
    signers.push(await rig.serveBy((home, chains) => startHorcrux(horcrux, home, chains), 1));
    await sleep(HORCRUX_START_MS);
  }
  const runs = signers.map(() => []);
  for (let left = (quick ? 4 : 60) / TURN_SECONDS; left > 0; left--)
    for (const [at, signer] of signers.entries()) {
      // The one-key signer has nothing to warm up, so half as many votes do.
      const seconds = signer === single ? TURN_SECONDS / 2 : TURN_SECONDS;
      runs[at].push(await rig.run(prevotesOf(signer.chains, PACE_MS), seconds));
    }
  const [ours, oneKey, theirs] = runs.map((each) => figures(...each));
  return [
    {
      what: `one chain, a vote every ${PACE_MS} ms, first minute: p50/p99, ms`,
      ours: times(ours),
      oneKey: times(oneKey),
      horcrux: theirs && times(theirs),
      goal: 'p50 a fifth ahead of Horcrux',
      isMet: theirs && ours.missed === 0 && ours.p50 <= 0.8 * theirs.p50,
    },
  ];
}

/** A block a second, in new processes. The two signers are asked half a block apart. */
export async function firstBlocks({ program, quick }) {
  await using rig = new Rig(program);
  const { chains, cluster } = await rig.serve(1);
  await lead(cluster, NAMES[0]);
  const { chains: others } = await rig.serveBy(startBare, 1);
  const loads = [chains, others].flatMap((each, at) => votesOf(each, BLOCK_MS, { phaseMs: (at * BLOCK_MS) / 2 }));
  const { samples } = await rig.run(loads, quick ? 3 : 30);
  const [ours, bare] = loads.map((load) => summary(samples.filter(({ chain }) => chain === load.chain)));
  const what = 'one chain, first half minute: p50, ms';
  const isMet = ours.missed === 0 && ours.p50 <= 1.5 * bare.p50;
  return [{ what, ours: fixed(ours.p50), bare: fixed(bare.p50), goal: '≤ 1.5 times bare', isMet }];
}
