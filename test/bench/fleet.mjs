// One run of a 2-of-3 cluster with many chains, for tuning. Each chain asks a prevote and a
// precommit with an extension at every block.
//
//   --chains N --seconds S   of the measurement
//   --block-ms MS            from one block to the next
//   --warm-seconds S         the same load before the measurement
//   --profile DIR            each cosigner writes a V8 CPU profile of the measurement there
//   --allocations            a profile of its allocations instead

import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { number, pass, suite, whole } from '../support/suite.mjs';
import { launched, NAMES, spread } from './fleet-cluster.mjs';
import { summary, votesOf, withNodesProgram } from './nodes.mjs';
import { Rig } from './rig.mjs';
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
    profile: undefined,
    allocations: false,
  },
});
const { seconds, 'block-ms': blockMs, 'warm-seconds': warmSeconds } = flags;

await withNodesProgram('the fleet', async (program) => {
  await using rig = new Rig(program);
  const { cluster, chains, processes, readyMs } = await rig.serve(flags.chains, {
    commandOf: flags.profile && profiled,
  });
  console.log(`${chains.length} chains, blocks of ${blockMs} ms, ready after ${(readyMs / 1000).toFixed(1)} s`);
  const loads = votesOf(chains, blockMs);
  if (warmSeconds > 0) await rig.run(loads, warmSeconds);
  if (flags.profile) for (const child of processes) child.kill('SIGUSR2');
  const leader = await cluster.untilLeader();
  print(await rig.run(loads, seconds, processes), processes.map(residentMiB));
  console.log(`the leader: ${leader} at first, and ${(await cluster.leader()) ?? 'none'} at the end`);
  const ended = processes.map((child) => once(child, 'exit', { signal: AbortSignal.timeout(STOP_MS_MAX) }));
  for (const child of processes) child.kill('SIGTERM');
  await Promise.all(ended);
  pass('the fleet was measured');
});

/** The command of a cosigner that writes its profile when it stops. */
function profiled(name) {
  mkdirSync(flags.profile, { recursive: true });
  const file = resolve(flags.profile, `${name}.${flags.allocations ? 'heapprofile' : 'cpuprofile'}`);
  return launched(join(import.meta.dirname, 'profiled-build.mjs'), file);
}

function print({ samples, used }, resident) {
  const all = summary(samples);
  const line = ({ p50, p99, missed, due }, cpu) =>
    `p50 ${p50.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms, missed ${missed} of ${due}, CPU ${(cpu / all.signed).toFixed(2)} ms a vote`;
  const cpu = used.reduce((sum, each) => sum + each);
  console.log(`all    ${line(all, cpu)}, ${((all.due - all.missed) / seconds).toFixed(0)} votes a second`);
  for (const [at, name] of NAMES.entries()) {
    const own = summary(samples.filter(({ chain }) => spread(chain) === name));
    console.log(`${name.padEnd(6)} ${line(own, used[at])}, RSS ${resident[at].toFixed(0)} MiB`);
  }
}
