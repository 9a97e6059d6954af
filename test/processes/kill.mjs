// Kills real cosigner processes with SIGKILL at random moments under load. A checker sees every
// signature. The marks of all cosigners are read again and again, and must never fall. At the end,
// the Raft traces of all processes are checked against Raft's rules. `--seed N`: the seed.
// `--seconds S`: the length.

import { ok, throws } from 'node:assert/strict';
import { parseTraceEvent, TraceChecker } from '@quorumsign/testkit/trace-check';
import { sleep } from '../support/cluster.mjs';
import { killAll, restart } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { prng } from '../support/prng.mjs';
import { pass, suite } from '../support/suite.mjs';

const defaults = { seed: Date.now() % 1_000_000, seconds: 60 };
const { seed, seconds } = suite({ parts: ['cosigners are killed under load'], flags: defaults }).flags;
const numbers = prng(seed);
/** From 0 to below the bound. */
const random = (bound) => Math.floor(numbers() * bound);

console.log(`seed ${seed}, ${seconds} s`);
const made = { chainId: 'kill-1', start: false };
const { cluster, validator, checker, chain, keepVoting, contest } = await signingCluster(made);
cluster.isTraced = true;
const marks = new Map();
let kills = 0;
await cluster.startAll();
const endMs = performance.now() + seconds * 1000;
const stopVoting = keepVoting(100);
await Promise.all([sleep(seconds * 1000).then(stopVoting), chaos(endMs)]);
// No vote is asked for until all cosigners are back. This pause does not count as a gap.
validator.lastSignedMs = undefined;
await cluster.untilReady(...cluster.names);
await contest('the last restart');
await validator.vote('prevote', ++chain.height);
await readMarks();
await killAll(cluster);
console.log(`${kills} kills`);
checkTrace(cluster.raftTrace());

/** Kills one cosigner at a time. With two of three down, nothing can be signed. */
async function chaos(endMs) {
  await cluster.until(() => checker.signatures > 0, 'a vote to contest');
  while (performance.now() < endMs - 3000) {
    await sleep(300 + random(1500));
    await readMarks();
    const name = cluster.names[random(cluster.names.length)];
    await restart(cluster, name, () => Promise.all([sleep(random(1000)), contest(`the kill of ${name}`)]));
    kills++;
    await contest(`the restart of ${name}`);
  }
}

/** Checks that the mark of no cosigner has fallen, not even after a kill and a restart. */
async function readMarks() {
  for (const name of cluster.names) {
    const chain = (await cluster.status(name))?.chains[0];
    if (chain === undefined) continue;
    const height = BigInt(chain.height ?? 0);
    ok(height >= (marks.get(name) ?? 0n), `the mark of ${name} fell from ${marks.get(name)} to ${height}`);
    marks.set(name, height);
  }
}

/** The checker must accept the trace as it is, and refuse it after one commit index is changed. */
function checkTrace(trace) {
  const { lines, leaders, committed } = readTrace(trace);
  const at = trace.findLastIndex((line) => line.includes('"type":"commit"'));
  // The very next index can be right too, for a follower that is behind. So it gets one that no log has.
  const edited = trace[at].replace(/(?<="index":")\d+/, (index) => `${BigInt(index) + BigInt(trace.length)}`);
  throws(() => readTrace(trace.with(at, edited)), 'a trace with another commit index was accepted');
  pass(`Raft: ${lines} changes, ${leaders} leaders, ${committed} entries committed, all within its rules`);
}

function readTrace(lines) {
  const reader = new TraceChecker();
  for (const line of lines) reader.take(parseTraceEvent(line));
  return reader.summary();
}
