// A 2-of-3 cluster signs for many chains for a long time: `--minutes M --chains N`, default 30 and
// 200. `--block-ms`, default 3000, makes a load that two cores carry. Longer blocks need more minutes:
// memory rises for 128 blocks after the refresh, and those should be over within the first third.
// Each chain has two sentries at different cosigners. The second asks when the first has no
// signer, and now and then both ask at once for different blocks. Early in the run the leader is
// killed and started again, and the shares are refreshed.
// Exit code 0 only if nothing was signed twice, the cluster keeps up after those events, every chain signs
// at the end, and memory has settled. The votes that the events cost depend on the machine, and are only printed.

import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { commonReasons, summary, votesOf, withNodesProgram } from '../bench/nodes.mjs';
import { withRig } from '../bench/rig.mjs';
import { residentMiB } from '../bench/usage.mjs';
import { refreshShares } from '../support/members.mjs';
import { check, onEnd, skip, skipAllIf, suite, test, whole } from '../support/suite.mjs';

const CONFLICT_EVERY = 50;
/** Often, so that the verification of signatures takes the CPU only briefly. */
const SAMPLE_MS = 1000;
const DOWN_MS = 5000;
/** The mean of the last third may be this much above that of the middle third. */
const GROWTH_MAX = 0.05;
/** The benchmark takes a load for carried up to this share of missed votes. */
const MISSED_MAX = 0.01;
/** In a shorter run V8 still compiles and the heap still grows. */
const SETTLES_IN_MINUTES = 10;

const { flags } = suite({
  parts: ['many chains are signed for a long time'],
  flags: { minutes: whole(1, 30), chains: whole(1, 200), 'block-ms': whole(1, 3000) },
});
const { minutes, chains: count, 'block-ms': blockMs } = flags;
const lastsMs = minutes * 60_000;
/** Missed votes in so much time before and after an event are shown beside it. */
const aroundMs = Math.max(10_000, 2 * blockMs);

await skipAllIf('the fleet', spawnSync('go', ['version']).error && 'no go on this machine');
await withNodesProgram('the fleet', (program) => withRig(program, (rig) => test(`${count} chains`, () => soak(rig))));

async function soak(rig) {
  const chains = await rig.nodes.listen(count, { nodes: 2 });
  const { cluster } = await rig.startCluster(chains);
  const startMs = await rig.nodes.start(votesOf(chains, blockMs, { conflictEvery: CONFLICT_EVERY }));
  const seen = { samples: [], reasons: [], contests: 0, resident: [] };
  const over = new AbortController();
  onEnd(async (hasFailed) => {
    over.abort();
    // The rig stops the cluster again, and keeps the logs by this.
    cluster.hasFailed ||= hasFailed;
    await cluster.stop();
  });
  const [events] = await Promise.all([
    disturb(cluster, startMs, over.signal),
    watch(rig.nodes, cluster, startMs, seen, over.signal),
  ]);
  await rig.nodes.stop();
  await collect(rig.nodes, seen);
  report(seen, events);
  judge(seen, cluster, startMs + lastsMs);
}

/** Both events are in the first third, so that the other two compare the same processes. */
async function disturb(cluster, startMs, signal) {
  const events = [];
  const at = async (part, what, work) => {
    await sleep(Math.max(0, startMs + part * lastsMs - Date.now()), undefined, { signal });
    const fromMs = Date.now();
    await work();
    events.push({ what, fromMs, untilMs: Date.now() });
    console.log(`${clock(fromMs - startMs)} to ${clock(Date.now() - startMs)}: ${what}`);
  };
  await at(0.05, 'the leader was killed and started again', async () => {
    const leader = await cluster.untilLeader();
    await cluster.kill(leader);
    await sleep(DOWN_MS, undefined, { signal });
    cluster.start(leader);
    await cluster.untilReady(leader);
  });
  await at(0.1, 'the shares were refreshed', () => refreshShares(cluster));
  return events;
}

async function watch(nodes, cluster, startMs, seen, signal) {
  const lineMs = Math.min(60_000, lastsMs / 6);
  let told = 0;
  for (let nextLineMs = lineMs; Date.now() < startMs + lastsMs;) {
    await sleep(SAMPLE_MS, undefined, { signal });
    await collect(nodes, seen);
    const atMs = Date.now() - startMs;
    const sizes = new Map(
      [...cluster.processes].flatMap(([name, child]) => (child.killed ? [] : [[name, residentMiB(child)]])),
    );
    seen.resident.push({ atMs, sizes });
    if (atMs < nextLineMs) continue;
    nextLineMs += lineMs;
    const resident = cluster.names.map((name) => `${name} ${sizes.get(name)?.toFixed(0) ?? 'down'}`).join(', ');
    console.log(`${clock(atMs)} ${line(seen.samples.slice(told))}; RSS in MiB: ${resident}`);
    told = seen.samples.length;
  }
}

/** @throws Error at a double sign or a wrong signature */
async function collect(nodes, seen) {
  const { samples, reasons, contests } = await nodes.take();
  for (const sample of samples) seen.samples.push(sample);
  for (const reason of reasons) seen.reasons.push(reason);
  seen.contests += contests;
}

function report({ samples, reasons }, events) {
  console.log(`\n${count} chains, ${minutes} minutes: ${line(samples)}`);
  for (const each of commonReasons(reasons)) console.log(each);
  const missedIn = (fromMs, untilMs) => {
    const { missed, due } = summary(samples.filter(({ atMs }) => atMs >= fromMs && atMs < untilMs));
    return `${missed} of ${due}`;
  };
  for (const { what, fromMs, untilMs } of events)
    console.log(
      `${what}: missed ${missedIn(fromMs - aroundMs, fromMs)} before, ${missedIn(fromMs, untilMs)} during, ${missedIn(untilMs, untilMs + aroundMs)} after`,
    );
}

function judge({ samples, contests, resident }, cluster, endMs) {
  check(`no double sign, with ${contests} conflicting requests`, contests > 0);
  const settled = samples.filter(({ atMs }) => atMs >= endMs - (2 * lastsMs) / 3);
  const { missed, due } = summary(settled);
  check(`the cluster keeps up after the first third: ${line(settled)}`, due > 0 && missed <= MISSED_MAX * due);
  const signing = samples.filter(({ atMs, tookMs }) => atMs > endMs - aroundMs && tookMs !== undefined);
  check('every chain signs at the end', new Set(signing.map(({ chain }) => chain)).size === count);
  for (const name of cluster.names) {
    check(`${name} runs at the end`, cluster.processes.has(name));
    const [middle, last] = [1, 2].map((third) => {
      const within = resident.filter(({ atMs }) => Math.floor((3 * atMs) / lastsMs) === third);
      const sizes = within.flatMap((each) => each.sizes.get(name) ?? []);
      return sizes.reduce((sum, each) => sum + each, 0) / sizes.length;
    });
    const found = `${middle.toFixed(0)} MiB in the middle third, ${last.toFixed(0)} in the last`;
    if (minutes >= SETTLES_IN_MINUTES)
      check(`the memory of ${name} has settled: ${found}`, last <= middle * (1 + GROWTH_MAX));
    else skip(`whether the memory of ${name} settles, which needs ${SETTLES_IN_MINUTES} minutes`, found);
  }
}

function line(samples) {
  const { due, missed, p50, p99 } = summary(samples);
  return `missed ${missed} of ${due}, p50 ${p50.toFixed(1)} ms, p99 ${p99.toFixed(1)} ms`;
}

function clock(ms) {
  return `${Math.floor(ms / 60_000)}:${`${Math.floor(ms / 1000) % 60}`.padStart(2, '0')}`;
}
