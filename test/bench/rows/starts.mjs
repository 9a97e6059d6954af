// What a start costs: a command beside an empty Node, and a cluster beside one of the last release.

import { spawnSync } from 'node:child_process';
import { percentile } from '../../support/checker.mjs';
import { Cluster, program as ourProgram, sleep } from '../../support/cluster.mjs';
import { buildRelease, RELEASES } from '../../support/releases.mjs';
import { skip } from '../../support/suite.mjs';
import { blockOf, testNode } from '../../support/validator.mjs';
import { votesOf } from '../nodes.mjs';
import { withRig } from '../rig.mjs';
import { cpuMs } from '../usage.mjs';
import { BLOCK_MS, fixed } from './cells.mjs';

const RELEASE = RELEASES.at(-1);

/** @param {import('./cells.mjs').Options} options */
export async function starts({ program, quick }) {
  const rounds = quick ? 1 : 7;
  const rows = await withRig(program, (rig) => commands(rig, rounds));
  const { program: released, reason } = buildRelease(RELEASE);
  if (released === undefined) {
    skip(`the rows beside ${RELEASE}`, reason);
    return rows;
  }
  const half = (what, [ours, theirs]) => ({
    what: `${what}: now, and at ${RELEASE}`,
    ours: `${fixed(ours)}, ${fixed(theirs)}`,
    alone: { what, ours: fixed(ours) },
    goal: 'half',
    isMet: ours <= theirs / 2,
  });
  const programs = [ourProgram, released];
  const { voting, idle } = await withRig(program, (rig) => firstCpu(rig, programs, quick ? 3 : 30));
  return [
    ...rows,
    half('from the start of all cosigners to a signature, ms', await medians(programs, rounds, restartMs)),
    half('one chain, first half minute: % of a CPU for all three', voting),
    { ...half('the same without a vote, just afterwards', idle), goal: undefined, isMet: undefined },
  ];
}

/** The subjects take turns, so that a slow minute of the machine hits all alike. */
async function medians(subjects, rounds, measure) {
  const samples = subjects.map(() => []);
  for (let round = 0; round < rounds; round++)
    for (const [at, subject] of subjects.entries()) samples[at].push(await measure(subject));
  return samples.map((each) => percentile(each, 0.5));
}

async function commands(rig, rounds) {
  const { chains, cluster } = await rig.serve(1);
  const lines = [['version'], ['status'], ['pause', chains[0].chainId]];
  const [empty, ...ours] = await medians(
    [[process.execPath, '-e', '0'], ...lines.map((line) => [ourProgram, ...line, '--home', cluster.home('alpha')])],
    rounds,
    commandCpuMs,
  );
  return lines.map(([name], at) => ({
    what: `CPU for \`${name}\`, and for an empty Node, ms`,
    ours: `${ours[at].toFixed(0)}, ${empty.toFixed(0)}`,
    goal: '≤ 4 times',
    isMet: ours[at] <= 4 * empty,
  }));
}

function commandCpuMs(command) {
  const env = { PATH: process.env.PATH, TIMEFORMAT: '%3U %3S' };
  const { status, stderr } = spawnSync('bash', ['-c', 'time "$@"', 'bash', ...command], { env, encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command.join(' ')}: ${stderr}`);
  const [user, system] = stderr.trim().split('\n').at(-1).split(' ').map(Number);
  return 1000 * (user + system);
}

async function restartMs(program) {
  await using started = new AsyncDisposableStack();
  const node = testNode('start-1');
  await node.start();
  started.defer(() => node.stop());
  const cluster = await Cluster.create({ chainId: 'start-1', nodes: [node.address], command: [program] });
  started.defer(() => cluster.stop());
  const sign = async (height) => {
    const timestamp = { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 };
    await node.getPublicKey();
    const answer = await node.signVote({ type: 'prevote', height, round: 0, blockId: blockOf(height), timestamp });
    if (answer.kind !== 'signed') throw new Error(answer.description);
  };
  await cluster.startAll();
  await sign(1n);
  await Promise.all(cluster.names.map((name) => cluster.kill(name)));
  const startMs = performance.now();
  for (const name of cluster.names) cluster.start(name);
  await sign(2n);
  return performance.now() - startMs;
}

/** The clusters vote at the same time, half a block apart. */
async function firstCpu(rig, programs, seconds) {
  const [loads, children] = [[], []];
  for (const [at, program] of programs.entries()) {
    const { chains, processes } = await rig.serve(1, { commandOf: () => [program] });
    loads.push(...votesOf(chains, BLOCK_MS, { phaseMs: (at * BLOCK_MS) / 2 }));
    children.push(processes);
  }
  const percentDuring = async (work) => {
    const [before, startMs] = [children.map(cpuMs), performance.now()];
    await work();
    return children.map((each, at) => (100 * (cpuMs(each) - before[at])) / (performance.now() - startMs));
  };
  return {
    voting: await percentDuring(() => rig.run(loads, seconds)),
    idle: await percentDuring(() => sleep(seconds * 500)),
  };
}
