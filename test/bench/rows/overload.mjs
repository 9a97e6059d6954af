// More work than the machine can do: from other programs, from one chain, and from nodes that are away.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { freePorts, sleep } from '../../support/cluster.mjs';
import { prevotesOf, summary, votesOf } from '../nodes.mjs';
import { figures, Rig } from '../rig.mjs';
import { BLOCK_MS, FLOOD_BYTES, fixed, noneMissed, times } from './cells.mjs';

const CHAINS = 32;
const WARM_SECONDS = 4;
/** The scheduler is fair: beside one loop for each CPU, the cosigners would still get enough. */
const LOOPS_PER_CPU = 8;

/** @param {import('./cells.mjs').Options} options */
export async function busyMachine({ program, quick }) {
  const [busySeconds, afterSeconds] = quick ? [2, 4] : [10, 10];
  await using rig = new Rig(program);
  const { chains, cluster } = await rig.serve(CHAINS);
  await rig.nodes.start(votesOf(chains, BLOCK_MS));
  await sleep(WARM_SECONDS * 1000);
  const elections = await cluster.countElections();
  const fromMs = Date.now();
  // Each loop ends by itself, whatever happens to this process.
  const loops = Array.from({ length: LOOPS_PER_CPU * availableParallelism() }, () =>
    once(spawn('timeout', [`${busySeconds}`, 'sh', '-c', 'while :; do :; done'], { stdio: 'ignore' }), 'exit'),
  );
  await Promise.all(loops);
  const untilMs = Date.now();
  await sleep(afterSeconds * 1000);
  await rig.nodes.stop();
  const { samples } = await rig.nodes.take();
  const during = summary(samples.filter(({ atMs }) => atMs >= fromMs && atMs < untilMs));
  const backMs = firstCleanBlock(samples, untilMs) - untilMs;
  const isBack = backMs + BLOCK_MS <= afterSeconds * 1000;
  return [
    {
      what: `${CHAINS} chains, CPUs taken for ${busySeconds} s: missed votes, s until a block without a miss`,
      ours: `${during.missed} of ${during.due}, ${isBack ? fixed(backMs / 1000) : `> ${afterSeconds - 1}`}`,
      goal: '≤ 1 s',
      isMet: backMs <= 1000,
    },
    { what: 'elections meanwhile', ours: `${await elections()}` },
  ];
}

/** The first time from `fromMs` on after which no chain misses a vote for the time of a block. */
function firstCleanBlock(samples, fromMs) {
  const missed = samples.filter(({ isMissed, atMs }) => isMissed && atMs >= fromMs).map(({ atMs }) => atMs);
  return missed.sort((a, b) => a - b).reduce((cleanMs, atMs) => (atMs <= cleanMs + BLOCK_MS ? atMs : cleanMs), fromMs);
}

/** @param {import('./cells.mjs').Options} options */
export async function flood({ program, quick }) {
  await using rig = new Rig(program);
  const honest = await rig.nodes.listen(CHAINS - 1);
  const [flooder] = await rig.nodes.listen(1, { bare: true });
  await rig.startCluster([...honest, flooder]);
  const floods = votesOf([flooder], 0, { bytes: FLOOD_BYTES });
  // A bare node sends no pings, and its cosigner would hang up.
  await rig.run(votesOf([...honest, flooder], BLOCK_MS), WARM_SECONDS);
  const seconds = quick ? 3 : 10;
  const { samples } = await rig.run([...votesOf(honest, BLOCK_MS), ...floods], seconds);
  const others = summary(samples.filter(({ chain }) => chain !== flooder.number));
  const own = summary(samples.filter(({ chain }) => chain === flooder.number));
  return [
    noneMissed(`${honest.length} chains beside one that floods with 1 MiB extensions: missed votes, p99 in ms`, others),
    { what: 'the flooding chain: votes signed', ours: `${own.signed} of ${own.due}` },
  ];
}

/** Every cosigner dials its absent nodes again and again. @param {import('./cells.mjs').Options} options */
export async function nodesAway({ program, quick }) {
  await using rig = new Rig(program);
  const there = await rig.nodes.listen(1);
  const away = (await freePorts(200)).map((port, at) => {
    return { chainId: `away-${at}`, number: at + 1, addresses: Array(3).fill(`tcp://127.0.0.1:${port}`) };
  });
  await rig.startCluster([...there, ...away]);
  const ours = figures(await rig.run(prevotesOf(there, 110), quick ? 2 : 15));
  return [{ what: `one chain just after a start, with ${away.length} nodes away: p50/p99, ms`, ours: times(ours) }];
}
