// Loads that leave the CPUs idle most of the time, so that the figures show latency.

import { sleep } from '../../support/cluster.mjs';
import { NAMES, spread, THREE_OF_FIVE } from '../fleet-cluster.mjs';
import { summary, votesOf } from '../nodes.mjs';
import { startBare, startHorcrux, startOneKey } from '../other-signers.mjs';
import { figures, Rig, withRig } from '../rig.mjs';
import { BLOCK_MS, fixed, times } from './cells.mjs';

const CHAINS = 32;
const WARM_SECONDS = 4;
/** By then V8 has optimised the way of a vote. */
const OPTIMISED_SECONDS = 100;
const APART_MS = 20;

/** The cluster, the yardstick and the one-key signer take turns. Horcrux works while idle, so it runs afterwards. */
export async function chains32({ program, horcrux, quick }) {
  const [turns, seconds] = quick ? [1, 2] : [3, 6];
  const [ours, oneKey, bare] = await withRig(program, async (rig) => {
    const own = await rig.serve(CHAINS);
    const single = await rig.serveBy((home, chains) => startOneKey(program, home, chains), CHAINS);
    const signers = [own, single, await rig.serveBy(startBare, CHAINS)];
    const all = signers.flatMap(({ chains }) => chains);
    await rig.run(votesOf(all, BLOCK_MS), quick ? WARM_SECONDS : OPTIMISED_SECONDS);
    const runs = signers.map(() => []);
    for (let turn = 0; turn < turns; turn++)
      for (const [at, { chains, processes }] of signers.entries())
        runs[at].push(
          await rig.run(votesOf(chains, BLOCK_MS), signers[at] === single ? seconds / 2 : seconds, processes),
        );
    return runs.map((each) => figures(...each));
  });
  const theirs = horcrux && (await withRig(program, (rig) => horcrux32(rig, horcrux, quick ? 2 : 10)));
  return [
    {
      what: `${CHAINS} chains: p50/p99, ms`,
      ours: times(ours),
      bare: times(bare),
      oneKey: times(oneKey),
      horcrux: theirs && times(theirs),
      goal: '≤ 1.5/1.8 times bare',
      isMet: ours.missed === 0 && ours.p50 <= 1.5 * bare.p50 && ours.p99 <= 1.8 * bare.p99,
    },
    {
      what: `${CHAINS} chains: CPU for a vote, ms`,
      ours: fixed(ours.cpuMs),
      bare: fixed(bare.cpuMs),
      oneKey: fixed(oneKey.cpuMs),
      horcrux: theirs && fixed(theirs.cpuMs),
      goal: '≤ 1.8 times bare',
      isMet: ours.cpuMs <= 1.8 * bare.cpuMs,
    },
    { what: 'of that in the busiest signing thread, ms', ours: fixed(ours.threadMs), bare: fixed(bare.threadMs) },
  ];
}

async function horcrux32(rig, horcrux, seconds) {
  const { chains, processes } = await rig.serveBy((home, own) => startHorcrux(horcrux, home, own), CHAINS);
  // It elects a leader, and then sizes its cache of nonces by the load that it sees.
  await sleep(2000);
  await rig.run(votesOf(chains, BLOCK_MS), 2 * WARM_SECONDS);
  return figures(await rig.run(votesOf(chains, BLOCK_MS), seconds, processes));
}

export async function fiveCosigners({ program, quick }) {
  await using rig = new Rig(program);
  const { chains } = await rig.serve(CHAINS, THREE_OF_FIVE);
  await rig.run(votesOf(chains, BLOCK_MS), WARM_SECONDS);
  const ours = figures(await rig.run(votesOf(chains, BLOCK_MS), quick ? 2 : 8));
  return [{ what: `${CHAINS} chains, 3-of-5: p50/p99, ms`, ours: times(ours) }];
}

export async function regions({ program, quick }) {
  await using rig = new Rig(program);
  const { chains, cluster } = await rig.serve(4 * NAMES.length, { apartMs: APART_MS });
  await rig.run(votesOf(chains, BLOCK_MS), WARM_SECONDS);
  const { samples } = await rig.run(votesOf(chains, BLOCK_MS), quick ? 2 : 12);
  const leader = await cluster.untilLeader();
  const names = [leader, ...NAMES.filter((name) => name !== leader)];
  const found = names.map((name) => summary(samples.filter(({ chain }) => spread(chain) === name)));
  const { missed } = summary(samples);
  return [
    {
      what: `cosigners ${APART_MS} ms apart, ${chains.length} chains: p50 at the leader and each follower, ms`,
      ours: `${found.map(({ p50 }) => fixed(p50)).join(', ')}${missed > 0 ? ` (${missed} missed)` : ''}`,
      goal: '≤ 30 each',
      isMet: missed === 0 && found.every(({ p50 }) => p50 <= 30),
    },
  ];
}

/** One chain at each cosigner. The goal is the median that Celestia asks of its validators. */
export async function celestia({ program, quick }) {
  await using rig = new Rig(program);
  const settings = { rawBytes: { celestia: ['compactBlock', 'fibre/pp:v0', 'celestia-fibre-tls-v1'] } };
  const chains = await rig.nodes.listen(NAMES.length, { bare: true });
  await rig.startCluster(chains.map((chain) => ({ ...chain, settings })));
  const blockMs = 150;
  const loads = chains.map(({ number: chain }) => {
    return { chain, asks: 'raw', blockMs, phaseMs: (chain * blockMs) / chains.length, bytes: 1024 };
  });
  await rig.run(loads, 1);
  const ours = figures(await rig.run(loads, quick ? 2 : 6));
  const isMet = ours.missed === 0 && ours.p50 <= 10;
  return [
    { what: "Celestia's raw bytes, 1 KiB, 20 a second: p50/p99, ms", ours: times(ours), goal: 'p50 ≤ 10', isMet },
  ];
}
