// One run of a 2-of-3 cluster with many chains, for tuning. Each chain asks a prevote and a
// precommit with an extension at every block.
//
//   --chains N --seconds S   of the measurement
//   --block-ms MS            from one block to the next
//   --warm-seconds S         the same load before the measurement
//   --apart-ms MS            a round trip between two cosigners
//   --nodes spread|leader    which cosigners the nodes are at
//   --profile DIR            each cosigner writes a V8 CPU profile of the measurement there
//   --allocations            a profile of its allocations instead
//   --keep DIR               the homes and logs are copied there

import { once } from 'node:events';
import { cpSync, lstatSync } from 'node:fs';
import { number, oneOf, pass, suite, whole } from '../support/suite.mjs';
import { lead, NAMES, profiledInto, spread } from './fleet-cluster.mjs';
import { summary, votesOf, withNodesProgram } from './nodes.mjs';
import { withRig } from './rig.mjs';
import { residentMiB } from './usage.mjs';

/** A large profile takes long to write. */
const STOP_MS_MAX = 60_000;

const time = (byDefault) => number('a number from 0 on', (value) => value >= 0, byDefault);
const { flags } = suite({
  parts: ['the fleet'],
  flags: {
    chains: whole(1, 32),
    seconds: number('a number above 0', (value) => value > 0, 20),
    'block-ms': time(1000),
    'warm-seconds': time(0),
    'apart-ms': time(0),
    nodes: oneOf(['spread', 'leader'], 'spread'),
    profile: undefined,
    allocations: false,
    keep: undefined,
  },
});
const { chains: count, seconds, 'block-ms': blockMs, 'warm-seconds': warmSeconds, 'apart-ms': apartMs } = flags;
const dialledBy = flags.nodes === 'spread' ? spread : () => NAMES[0];

await withNodesProgram('the fleet', (program) => withRig(program, run));

async function run(rig) {
  const chains = await rig.nodes.listen(count);
  const { cluster, readyMs } = await rig.startCluster(chains, {
    dialledBy,
    apartMs,
    commandOf: flags.profile && profiledInto(flags.profile, flags.allocations ? 'heapprofile' : 'cpuprofile'),
  });
  if (flags.nodes === 'leader') await lead(cluster, NAMES[0]);
  console.log(
    `${count} chains, blocks of ${blockMs} ms, ${seconds} s; ready ${(readyMs / 1000).toFixed(1)} s after the start`,
  );
  const loads = votesOf(chains, blockMs);
  if (warmSeconds > 0) await rig.run(loads, warmSeconds);
  const children = [...cluster.processes.values()];
  if (flags.profile) for (const child of children) child.kill('SIGUSR2');
  await measure(rig, cluster, loads);
  const ended = children.map((child) => once(child, 'exit', { signal: AbortSignal.timeout(STOP_MS_MAX) }));
  for (const child of children) child.kill('SIGTERM');
  await Promise.all(ended);
  if (flags.keep !== undefined)
    cpSync(cluster.directory, flags.keep, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
  pass('the fleet was measured');
}

async function measure(rig, cluster, loads) {
  const leader = await cluster.untilLeader();
  const children = NAMES.map((name) => cluster.processes.get(name));
  const { samples, used } = await rig.run(loads, seconds, children);
  const resident = children.map(residentMiB);
  const lastLeader = await cluster.leader();
  const all = summary(samples);
  const line = ({ p50, p99, missed, due }, cpu) =>
    `p50 ${p50.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms, missed ${missed} of ${due}, CPU ${(cpu / all.signed).toFixed(2)} ms a vote`;
  const cpu = used.reduce((sum, each) => sum + each);
  console.log(`all             ${line(all, cpu)}, ${((all.due - all.missed) / seconds).toFixed(0)} votes a second`);
  for (const [at, name] of NAMES.entries()) {
    const own = summary(samples.filter(({ chain }) => dialledBy(chain) === name));
    const label = name === leader ? `${name} (leader)` : name;
    console.log(`${label.padEnd(15)} ${line(own, used[at])}, RSS ${resident[at].toFixed(0)} MiB`);
  }
  if (lastLeader !== leader) console.log(`the leader at the end: ${lastLeader ?? 'none'}`);
}
