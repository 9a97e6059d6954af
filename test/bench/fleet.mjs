// One run of a 2-of-3 cluster with many chains, for tuning. Each chain asks a prevote and a
// precommit with an extension at every block.
//
//   --chains N --seconds S   default 32 and 20
//   --block-ms MS            default 1000
//   --warm-seconds S         the same load before the measurement, default 0
//   --apart-ms MS            a round trip between two cosigners
//   --nodes spread|leader    which cosigners the nodes are at
//   --profile DIR            each cosigner writes a V8 CPU profile of the measurement there
//   --allocations            a profile of its allocations instead
//   --keep DIR               the homes and logs are copied there

import { once } from 'node:events';
import { cpSync, lstatSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { lead, NAMES, profiledInto, spread } from './fleet-cluster.mjs';
import { summary, votesOf, withNodesProgram } from './nodes.mjs';
import { withRig } from './rig.mjs';
import { residentMiB } from './usage.mjs';

/** A large profile takes long to write. */
const STOP_MS_MAX = 60_000;

const { values } = parseArgs({
  options: {
    chains: { type: 'string', default: '32' },
    seconds: { type: 'string', default: '20' },
    'block-ms': { type: 'string', default: '1000' },
    'warm-seconds': { type: 'string', default: '0' },
    'apart-ms': { type: 'string', default: '0' },
    nodes: { type: 'string', default: 'spread' },
    profile: { type: 'string' },
    allocations: { type: 'boolean' },
    keep: { type: 'string' },
  },
});
const [count, seconds, blockMs] = [values.chains, values.seconds, values['block-ms']].map(Number);
const [warmSeconds, apartMs] = [values['warm-seconds'], values['apart-ms']].map(Number);
if (!(Number.isInteger(count) && count > 0 && seconds > 0 && blockMs >= 0 && warmSeconds >= 0 && apartMs >= 0))
  throw new Error('expected a number after --chains, --seconds, --block-ms, --warm-seconds and --apart-ms');
if (!['spread', 'leader'].includes(values.nodes)) throw new Error('expected spread or leader after --nodes');
const dialledBy = values.nodes === 'spread' ? spread : () => NAMES[0];

await withNodesProgram('the fleet', (program) => withRig(program, run));

async function run(rig) {
  const chains = await rig.nodes.listen(count);
  const { cluster, readyMs } = await rig.startCluster(chains, {
    dialledBy,
    apartMs,
    commandOf: values.profile && profiledInto(values.profile, values.allocations ? 'heapprofile' : 'cpuprofile'),
  });
  if (values.nodes === 'leader') await lead(cluster, NAMES[0]);
  console.log(
    `${count} chains, blocks of ${blockMs} ms, ${seconds} s; ready ${(readyMs / 1000).toFixed(1)} s after the start`,
  );
  const loads = votesOf(chains, blockMs);
  if (warmSeconds > 0) await rig.run(loads, warmSeconds);
  const children = [...cluster.processes.values()];
  if (values.profile) for (const child of children) child.kill('SIGUSR2');
  await measure(rig, cluster, loads);
  const ended = children.map((child) => once(child, 'exit', { signal: AbortSignal.timeout(STOP_MS_MAX) }));
  for (const child of children) child.kill('SIGTERM');
  await Promise.all(ended);
  if (values.keep !== undefined)
    cpSync(cluster.directory, values.keep, { recursive: true, filter: (path) => !lstatSync(path).isSocket() });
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
