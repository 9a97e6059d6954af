// Compares this checkout with other built checkouts in one run: `node test/bench/compare.mjs DIR…`.
// Each has a 2-of-3 cluster, and they are asked in turn, a few votes at a time. So a slow minute of
// the machine hits all of them alike. `--turns N`: how often. `--after N`: each cluster signs at least so
// many votes before it is measured.

import { basename, resolve } from 'node:path';
import { root, sleep } from '../support/cluster.mjs';
import { pass, refuse, suite, whole } from '../support/suite.mjs';
import { lead, NAMES } from './fleet-cluster.mjs';
import { prevotesOf, withNodesProgram } from './nodes.mjs';
import { startReference } from './other-signers.mjs';
import { figures, Rig } from './rig.mjs';
import { fixed, times } from './rows/cells.mjs';
import { markdown } from './table.mjs';
import { cpuMs } from './usage.mjs';

/** The slowest comes first, when all is cold. `seconds`: of one turn. */
const PACES = [
  { paceMs: 1000, seconds: 2 },
  { paceMs: 200, seconds: 1.2 },
  { paceMs: 25, seconds: 1 },
  { paceMs: 0, seconds: 0.5 },
];

const { flags, chosen: others } = suite({
  // Whatever is named is a checkout.
  parts: ({ only }) => only,
  flags: { turns: whole(1, 10), after: whole(0, 0) },
});
if (others.length === 0) refuse('expected other built checkouts');

await withNodesProgram('the comparison', async (program) => {
  await using rig = new Rig(program);
  const signers = [];
  const starts = ['CPU for the start of a process, ms'];
  for (const checkout of [...others, root]) {
    const signer = await rig.serve(1, { command: [resolve(checkout, 'packages/cli/bin/quorumsign.js')] });
    await lead(signer.cluster, NAMES[0]);
    starts.push(fixed(cpuMsOfOne(signer)));
    signers.push(signer);
  }
  for (const { chains } of signers)
    for (let left = flags.after; left > 0;) left -= figures(await rig.run(prevotesOf(chains, 0), 0.5)).due;
  signers.push(await rig.serveBy(startReference, 1));
  const rows = [
    ['', ...others.map((each) => basename(each)), 'this checkout', 'one key'],
    [...starts, ''],
  ];
  for (const pace of PACES) rows.push(...(await votingRows(rig, signers, pace)));
  rows.push(await idleRow(signers));
  console.log(markdown(rows));
  pass('all checkouts were measured');
});

function cpuMsOfOne({ processes }) {
  return cpuMs(processes) / processes.length;
}

async function votingRows(rig, signers, { paceMs, seconds }) {
  const runs = signers.map(() => []);
  for (let turn = 0; turn < flags.turns; turn++)
    for (const [at, { chains, processes }] of signers.entries())
      runs[at].push(await rig.run(prevotesOf(chains, paceMs), seconds, processes));
  const pace = paceMs === 0 ? 'votes without a pause' : `a vote every ${paceMs} ms`;
  const row = (what, cellOf) => [`${pace}: ${what}, ms`, ...runs.map((each) => cellOf(figures(...each)))];
  // At a slower pace there are too few votes for a p99, and most CPU time is that of idling.
  if (paceMs > 25) return [row('p50', ({ p50 }) => fixed(p50))];
  return [row('p50/p99', times), row('CPU for a vote', (found) => fixed(found.cpuMs))];
}

async function idleRow(signers) {
  const seconds = 2 * flags.turns;
  // V8 compiles for a while after the last vote.
  await sleep(seconds * 1000);
  const before = signers.map(cpuMsOfOne);
  await sleep(seconds * 1000);
  const used = signers.map((signer, at) => fixed((cpuMsOfOne(signer) - before[at]) / seconds));
  return ['CPU of an idle process, ms a second', ...used];
}
