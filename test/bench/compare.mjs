// Compares this checkout with other built checkouts in one run: `node test/bench/compare.mjs DIR…`.
// Each has a 2-of-3 cluster, and they are asked in turn, a few votes at a time. So a slow minute of
// the machine hits all of them alike. `--turns N`: how often. `--after N`: each cluster signs so
// many votes before it is measured.

import { basename, resolve } from 'node:path';
import { percentile } from '../support/checker.mjs';
import { root, sleep } from '../support/cluster.mjs';
import { pass, refuse, suite, whole } from '../support/suite.mjs';
import { buildClient, LEADER, Measured, REFERENCE, SMALL } from './measured.mjs';
import { render } from './table.mjs';

/**
 * Milliseconds between two votes, and votes in one turn. The slowest comes first, when all is cold.
 */
const PACES = [
  [1000, 2],
  [200, 6],
  [25, 40],
  [0, 100],
];

const { flags, chosen: others } = suite({
  // Whatever is named is a checkout.
  parts: ({ only }) => only,
  flags: { turns: whole(1, 10), after: whole(0, 0) },
});
const { turns, after } = flags;
if (others.length === 0) refuse('expected other built checkouts');
const clusters = [];
const rows = [];
const client = buildClient();
const starts = [];
for (const checkout of [...others, root]) {
  const command = [resolve(checkout, 'packages/cli/bin/quorumsign.js')];
  clusters.push(await Measured.start({ ...SMALL, client, command }));
  starts.push(clusters.at(-1).cpuMs()[LEADER] / SMALL.names.length);
}
rows.push({ what: 'processor time of a start', unit: 'ms', found: starts });
if (after > 0) for (const measured of clusters) await measured.ask(0, after, [LEADER]);
const signers = clusters.map((measured) => ({ measured, at: LEADER, processes: SMALL.names.length }));
if (client.isReal) signers.push({ measured: clusters[0], at: REFERENCE, processes: 1 });
for (const [paceMs, count] of PACES) await measureVotes(signers, paceMs, count);
await measureIdle(signers);
const columns = [...others.map((each) => basename(each)), 'this checkout', 'one process, one key'];
console.log(render({ title: '2-of-3, node at the leader', columns: columns.slice(0, signers.length), rows }));
pass('all checkouts were measured');

async function measureVotes(signers, paceMs, count) {
  const results = signers.map((signer) => ({ ...signer, took: [], cpuMs: 0 }));
  for (let turn = 0; turn < turns; turn++) {
    for (const result of results) {
      const { measured, at } = result;
      const before = measured.cpuMs()[at];
      result.took.push(...(await measured.ask(paceMs, count, [at]))[at]);
      result.cpuMs += measured.cpuMs()[at] - before;
    }
  }
  const pace = paceMs === 0 ? 'votes without a pause' : `a vote every ${paceMs} ms`;
  const add = (what, of) => rows.push({ what: `${pace}, ${what}`, unit: 'ms', found: results.map(of) });
  add('p50', ({ took }) => percentile(took, 0.5));
  // At a slower pace there are too few votes for a p99, and most processor time is that of idling.
  if (paceMs > 25) return;
  add('p99', ({ took }) => percentile(took, 0.99));
  add('processor time', ({ took, cpuMs }) => cpuMs / took.length);
}

async function measureIdle(signers) {
  const seconds = 2 * turns;
  const cpuMs = () => signers.map(({ measured, at, processes }) => measured.cpuMs()[at] / processes);
  // V8 compiles for a while after the last vote.
  await sleep(seconds * 1000);
  const before = cpuMs();
  await sleep(seconds * 1000);
  const found = cpuMs().map((each, at) => (each - before[at]) / seconds);
  rows.push({ what: 'processor time of an idle process', unit: 'ms a second', found });
}
