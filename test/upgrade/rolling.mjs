// Upgrades from the real released commits to this tree, under votes: `npm run test:upgrade`.
// `-- --quick` takes only the previous release, and no real chain. `--only TEXT` runs the checks
// with that text in their title, and `--keep` leaves homes and logs.

import { parseArgs } from 'node:util';
import { install } from '../support/chain/nodes.mjs';
import { buildRelease, RELEASES } from '../support/releases.mjs';
import { NAMES } from './operator.mjs';
import { BLOCKS_AWAY, outage } from './outage.mjs';
import { rolledOnChain, rolledWithTestNodes } from './rolled.mjs';
import { addedSeed } from './seed.mjs';
import { wayBack } from './way-back.mjs';

const NODE = 'CometBFT 0.38.25';
const PROBLEMS_SHOWN = 10;

const { quick, only, keep } = parseArgs({
  options: {
    quick: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    keep: { type: 'boolean', default: false },
  },
}).values;
const counts = { passed: 0, failed: 0, skipped: 0 };

const releases = (quick ? RELEASES.slice(-1) : RELEASES).flatMap((commit) => {
  const { program: older, folder, reason } = buildRelease(commit);
  if (older === undefined) skip(`upgrades from ${commit}`, reason);
  return older === undefined ? [] : [{ commit, older, folder, keep }];
});

// These mostly wait, so they run side by side.
await Promise.all(
  releases.map((row) =>
    check(
      `${row.commit}: all cosigners stop for ${BLOCKS_AWAY} blocks and start as this release: no vote is refused`,
      () => outage(row),
    ),
  ),
);
for (const row of releases) {
  const isPrevious = row.commit === RELEASES.at(-1);
  const title = `${row.commit}: a rolling upgrade, ${isPrevious ? 'and back again' : 'then a member change'}`;
  // Between them, the two orders mix every pair in both ways.
  const order = quick ? NAMES : NAMES.toReversed();
  await check(`${title}, with test nodes, ${order[0]} first`, () => rolledWithTestNodes({ ...row, order }));
  if (isPrevious) await check(`${row.commit} signs on homes of this release, after keys rescue`, () => wayBack(row));
  if (quick) continue;
  if (row.commit === 'bd15f6e1')
    await check(`${row.commit} signs and refreshes beside cosigners that add a sealed seed`, () => addedSeed(row));
  const onChain = `${title}, on ${NODE}, ${NAMES[0]} first`;
  const { program: node, reason } = onChain.includes(only) ? install(NODE) : {};
  if (reason !== undefined) skip(onChain, reason);
  else await check(onChain, () => rolledOnChain({ ...row, order: NAMES, node }));
}
console.log(`\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
if (counts.passed + counts.failed + counts.skipped === 0) console.log(`No check has "${only}" in its title`);
process.exitCode = counts.failed > 0 || counts.passed + counts.skipped === 0 ? 1 : 0;

/** @param {string} title @param {() => Promise<{ summary: string, problems: string[] }>} run */
async function check(title, run) {
  if (!title.includes(only)) return;
  const startMs = performance.now();
  const { summary, problems } = await run().catch((error) => ({
    summary: 'it did not get to its end',
    problems: [[error.message, typeof error.cause === 'string' ? error.cause : []].flat().join('\n')],
  }));
  counts[problems.length === 0 ? 'passed' : 'failed']++;
  const seconds = Math.round((performance.now() - startMs) / 1000);
  console.log(`${problems.length === 0 ? 'ok    ' : 'FAILED'} ${title}\n       ${summary}; ${seconds} s`);
  for (const problem of problems.slice(0, PROBLEMS_SHOWN)) console.log(`   !! ${problem}`);
}

/** @param {string} what @param {string} reason */
function skip(what, reason) {
  counts.skipped++;
  console.log(`!! SKIPPED ${what}: ${reason}`);
}
