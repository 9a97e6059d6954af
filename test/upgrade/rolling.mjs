// Upgrades from the real released commits to this tree, under votes: `npm run test:upgrade`.
// `-- --quick` takes only the previous release, and no real chain. `--only TEXT` runs the checks
// with that text in their title, and `--keep` leaves homes and logs.

import { install } from '../support/chain/nodes.mjs';
import { buildRelease, RELEASES } from '../support/releases.mjs';
import { checkNone, skip, suite, test } from '../support/suite.mjs';
import { NAMES } from './operator.mjs';
import { BLOCKS_AWAY, outage } from './outage.mjs';
import { rolledOnChain, rolledWithTestNodes } from './rolled.mjs';
import { addedSeed } from './seed.mjs';
import { wayBack } from './way-back.mjs';

const NODE = 'CometBFT 0.38.25';

const { quick, keep, list } = suite({ flags: { quick: false, keep: false } }).flags;
const commits = quick ? RELEASES.slice(-1) : RELEASES;
// A build blocks this process, so all are made before any node votes.
const builds = new Map(list ? [] : commits.map((commit) => [commit, buildRelease(commit)]));

// These mostly wait, so they run side by side.
const stopped = `all cosigners stop for ${BLOCKS_AWAY} blocks and start as this release: no vote is refused`;
await Promise.all(commits.map((commit) => from(commit, `${commit}: ${stopped}`, outage)));
for (const commit of commits) {
  const isPrevious = commit === RELEASES.at(-1);
  const title = `${commit}: a rolling upgrade, ${isPrevious ? 'and back again' : 'then a member change'}`;
  // Between them, the two orders mix every pair in both ways.
  const order = quick ? NAMES : NAMES.toReversed();
  await from(commit, `${title}, with test nodes, ${order[0]} first`, (row) => rolledWithTestNodes({ ...row, order }));
  if (isPrevious) await from(commit, `${commit} signs on homes of this release, after keys rescue`, wayBack);
  if (quick) continue;
  if (commit === 'bd15f6e1')
    await from(commit, `${commit} signs and refreshes beside cosigners that add a sealed seed`, addedSeed);
  await from(commit, `${title}, on ${NODE}, ${NAMES[0]} first`, (row) => {
    const { program: node, reason } = install(NODE);
    return node === undefined ? skip(NODE, reason) : rolledOnChain({ ...row, order: NAMES, node });
  });
}

/** @param {(row: object) => Promise<{ summary: string, problems: string[] }> | void} run - void if it skips */
function from(commit, title, run) {
  return test(title, async () => {
    const { program: older, folder, reason } = builds.get(commit);
    if (older === undefined) return skip(`upgrades from ${commit}`, reason);
    const outcome = await run({ commit, older, folder, keep });
    if (outcome !== undefined) checkNone(outcome.summary, outcome.problems);
  });
}
