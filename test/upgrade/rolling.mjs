// Upgrades from the real released commits to this tree, under votes: `node test/upgrade/rolling.mjs`.
// `-- --quick` takes only releases 0.3.0 and 0.4.0, and no real chain. `--only TEXT` runs the checks
// with that text in their title, and `--keep` leaves homes and logs.

import { install } from '../support/chain/nodes.mjs';
import { buildRelease, OLDEST_PEER, RELEASES } from '../support/releases.mjs';
import { checkNone, skip, suite, test } from '../support/suite.mjs';
import { NAMES } from './operator.mjs';
import { BLOCKS_AWAY, outage } from './outage.mjs';
import { refusedPeers } from './refused.mjs';
import { rolledOnChain, rolledWithTestNodes } from './rolled.mjs';
import { addedSeed } from './seed.mjs';
import { wayBack } from './way-back.mjs';

const NODE = 'CometBFT 0.38.25';
/** Release 0.3.0, the newest one that is refused as a peer. */
const TOO_OLD = 'bd15f6e1';

const { quick, keep, list } = suite({ flags: { quick: false, keep: false } }).flags;
const commits = [...new Set([...(quick ? [] : RELEASES), TOO_OLD, OLDEST_PEER])];
// A build blocks this process, so all are made before any node votes.
const builds = new Map(list ? [] : commits.map((commit) => [commit, buildRelease(commit)]));

// One at a time, because the starts and commands of one cluster would make the votes of another late.
const stopped = `all cosigners stop for ${BLOCKS_AWAY} blocks and start as this release: no vote is refused`;
for (const commit of commits) await from(commit, `${commit}: ${stopped}`, outage);

const rolled = `${OLDEST_PEER}: a rolling upgrade, and back again`;
// Between them, the two orders mix every pair in both ways.
const order = quick ? NAMES : NAMES.toReversed();
await from(OLDEST_PEER, `${rolled}, with test nodes, ${order[0]} first`, (row) =>
  rolledWithTestNodes({ ...row, order }),
);
await from(OLDEST_PEER, `${OLDEST_PEER} signs on homes of this release, after keys rescue`, wayBack);
await from(OLDEST_PEER, `${TOO_OLD} is refused as a peer, and the advice costs no vote`, (row) =>
  withTooOld((tooOld) => refusedPeers({ ...row, tooOld })),
);
if (!quick) {
  await from(OLDEST_PEER, `${OLDEST_PEER} signs and refreshes beside cosigners that add a sealed seed`, (row) =>
    withTooOld((maker) => addedSeed({ ...row, maker })),
  );
  await from(OLDEST_PEER, `${rolled}, on ${NODE}, ${NAMES[0]} first`, (row) => {
    const { program: node, reason } = install(NODE);
    return node === undefined ? skip(NODE, reason) : rolledOnChain({ ...row, order: NAMES, node });
  });
}

/** @template T @param {(program: string) => T} run */
function withTooOld(run) {
  const { program, reason } = builds.get(TOO_OLD);
  return program === undefined ? skip(`upgrades from ${TOO_OLD}`, reason) : run(program);
}

/** @param {(row: object) => Promise<{ summary: string, problems: string[] }> | void} run - void if it skips */
function from(commit, title, run) {
  return test(title, async () => {
    const { program: older, folder, reason } = builds.get(commit);
    if (older === undefined) return skip(`upgrades from ${commit}`, reason);
    const outcome = await run({ older, folder, keep });
    if (outcome !== undefined) checkNone(outcome.summary, outcome.problems);
  });
}
