// Kills real cosigner processes with SIGKILL at random moments under load. A checker sees every
// signature. The marks of all cosigners are read again and again, and must never fall. At the end,
// the Raft traces of all processes are checked against Raft's rules. `--seed N`: the seed.
// `--seconds S`: the length.

import { parseTraceEvent, TraceChecker } from 'raft-ts/trace-check';
import { percentile } from '../support/checker.mjs';
import { Cluster, sleep } from '../support/cluster.mjs';
import { ContestingChecker } from '../support/contest.mjs';
import { prng } from '../support/prng.mjs';
import { Validator } from '../support/validator.mjs';

const option = (name, fallback) => Number(process.argv[process.argv.indexOf(`--${name}`) + 1] ?? fallback) || fallback;
const seed = option('seed', Date.now() % 1_000_000);
const seconds = option('seconds', 60);
const numbers = prng(seed);
/** From 0 to below the bound. */
const random = (bound) => Math.floor(numbers() * bound);

console.log(`seed ${seed}, ${seconds} s`);
const checker = new ContestingChecker();
const validator = new Validator({ chainId: 'kill-1', checker });
const cluster = await Cluster.create({ chainId: 'kill-1', nodes: await validator.start() });
cluster.isTraced = true;
const marks = new Map();
let trace = [];
const problems = [];
let kills = 0;
let heights = 0n;
try {
  await cluster.startAll();
  const endMs = performance.now() + seconds * 1000;
  await Promise.all([load(endMs), chaos(endMs)]);
  // No vote is asked for until all cosigners are back. This pause does not count as a gap.
  validator.lastSignedMs = undefined;
  await cluster.untilReady(...cluster.names);
  await checker.contest(validator.nodes, 'the last restart');
  if ((await validator.vote('prevote', ++heights)) === undefined) problems.push('no signature after the last restart');
  await readMarks();
  for (const name of cluster.names) await cluster.kill(name);
  trace = cluster.raftTrace();
} finally {
  await validator.stop();
  await cluster.stop();
}

const { latencies, missed, delayed, refused, late, asked, longestGapMs } = validator;
console.log(
  `${asked} votes asked, ${kills} kills, ${missed.length} missed, ${delayed.length} late on a busy machine, ${refused.length} refused, ${late.length} asked again too late by the other sentry`,
);
console.log(
  `latency p50 ${percentile(latencies, 0.5).toFixed(1)} p99 ${percentile(latencies, 0.99).toFixed(1)} ms, longest gap ${longestGapMs.toFixed(0)} ms`,
);
console.log(
  `${checker.signatures} signatures checked, ${checker.summary()}, ${checker.resigned} signed again over equal bytes`,
);
checkTrace();
problems.push(...checker.problems());
problems.push(...refused.map((each) => `refused: ${each}`));
problems.push(...missed.map((each) => `missed: ${each}`));
for (const each of problems) console.log(`!! ${each}`);
process.exitCode = problems.length === 0 ? 0 : 1;

async function load(endMs) {
  while (performance.now() < endMs) {
    heights++;
    await validator.vote('prevote', heights);
    await validator.vote('precommit', heights);
    await sleep(100);
  }
}

/** Kills one cosigner at a time. With two of three down, nothing can be signed. */
async function chaos(endMs) {
  await cluster.until(() => checker.signatures > 0, 'a vote to contest');
  while (performance.now() < endMs - 3000) {
    await sleep(300 + random(1500));
    await readMarks();
    const name = cluster.names[random(cluster.names.length)];
    await cluster.kill(name);
    kills++;
    await Promise.all([sleep(random(1000)), checker.contest(validator.nodes, `the kill of ${name}`)]);
    cluster.start(name);
    await cluster.untilReady(name);
    await checker.contest(validator.nodes, `the restart of ${name}`);
  }
}

/** Checks that the mark of no cosigner has fallen, not even after a kill and a restart. */
async function readMarks() {
  for (const name of cluster.names) {
    const chain = (await cluster.status(name))?.chains[0];
    if (chain === undefined) continue;
    const height = BigInt(chain.height ?? 0);
    if (height < (marks.get(name) ?? 0n))
      problems.push(`the mark of ${name} fell from ${marks.get(name)} to ${height}`);
    marks.set(name, height);
  }
}

/** The checker must accept the trace as it is, and refuse it after one commit index is changed. */
function checkTrace() {
  const accepted = readTrace(trace);
  if (accepted.violation !== undefined) {
    problems.push(`Raft: ${accepted.violation}`);
    return;
  }
  const { lines, leaders, committed } = accepted.summary;
  const at = trace.findLastIndex((line) => line.includes('"type":"commit"'));
  // The very next index can be right too, for a follower that is behind. So it gets one that no log has.
  const edited = trace.with(
    at,
    trace[at].replace(/"index":"(\d+)"/, (_, index) => `"index":"${BigInt(index) + BigInt(trace.length)}"`),
  );
  const { violation } = readTrace(edited);
  if (violation === undefined) problems.push('a trace with another commit index was accepted');
  console.log(`Raft: ${lines} changes, ${leaders} leaders, ${committed} entries committed, all within its rules`);
  console.log(`   and with a commit index changed: ${violation}`);
}

function readTrace(lines) {
  const reader = new TraceChecker();
  try {
    for (const line of lines) reader.take(parseTraceEvent(line));
    return { summary: reader.summary() };
  } catch (error) {
    return { violation: error.message };
  }
}
