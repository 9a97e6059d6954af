// Upgrades from the real released commits to this tree, under votes: `node test/upgrade/rolling.mjs`.
// `--quick` takes only releases 0.3.0 and 0.4.0, and no real chain.

import { buildRelease, OLDEST_PEER, RELEASES } from '../support/releases.mjs';
import { skip, suite, test } from '../support/suite.mjs';
import { NAMES } from './operator.mjs';
import { BLOCKS_AWAY, outage } from './outage.mjs';
import { refusedPeers } from './refused.mjs';
import { NODE, rolledOnChain, rolledWithTestNodes } from './rolled.mjs';
import { addedSeed } from './seed.mjs';
import { wayBack } from './way-back.mjs';

/** Release 0.3.0, the newest one that is refused as a peer. */
const TOO_OLD = 'bd15f6e1';

const { quick } = suite({ flags: { quick: false } }).flags;

// One at a time, because the starts and commands of one cluster would make the votes of another late.
const stopped = `all cosigners stop for ${BLOCKS_AWAY} blocks and start as this release: no vote is refused`;
for (const commit of quick ? [TOO_OLD, OLDEST_PEER] : RELEASES) await from([commit], stopped, outage);
const rolled = 'a rolling upgrade, and back again';
// Between them, the two orders mix every pair in both ways.
const order = quick ? NAMES : NAMES.toReversed();
await from([OLDEST_PEER], `${rolled}, with test nodes, ${order[0]} first`, (old) => rolledWithTestNodes(old, order));
await from([OLDEST_PEER], 'it signs on homes of this release, after keys rescue', wayBack);
await from([TOO_OLD, OLDEST_PEER], 'the first is refused as a peer, and the advice costs no vote', refusedPeers);
if (!quick) {
  await from([TOO_OLD, OLDEST_PEER], 'the second signs and refreshes while others add a sealed seed', addedSeed);
  await from([OLDEST_PEER], `${rolled}, on ${NODE}, ${NAMES[0]} first`, (old) => rolledOnChain(old, NAMES));
}

/** @param story - gets the `program` and the built `folder` of each commit */
function from(commits, title, story) {
  return test(`${commits.join(', ')}: ${title}`, () => {
    const builds = commits.map((commit) => buildRelease(commit));
    const missing = builds.find(({ program }) => program === undefined);
    return missing ? skip(title, missing.reason) : story(...builds);
  });
}
