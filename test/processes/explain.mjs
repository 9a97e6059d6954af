// Causes what an operator asks about the next morning: a killed leader, too few cosigners, nodes
// that want different blocks, a height that nobody asked for. `quorumsign explain` must name each
// cause.

import { sleep } from '../support/cluster.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { check, suite } from '../support/suite.mjs';
import { blockOf } from '../support/validator.mjs';

const CHAIN = 'explain-1';
/** Longer than a cosigner holds a request. */
const OUTAGE_MS = 3500;
/** By height: what the answer must contain. */
const EXPECTED = {
  10: /precommit of round 0: signed \d+ ms after/,
  12: /signed late, \d+\.\d s after .* (alpha|beta|gamma)( and (alpha|beta|gamma))? (was|were) away/,
  13: /asked for different blocks/,
  14: /no node asked for height 14, but tcp:/,
};

suite({ parts: ['explain names each cause'] });
const { cluster, validator, vote, contest } = await signingCluster({ chainId: CHAIN, mayMiss: true });

/** Events go to the disk within a moment. @returns the last answer */
async function untilNamed(height, expected) {
  for (let left = 20; ; left--) {
    const text = await cluster.must(cluster.names[0], 'explain', height);
    if (expected.test(text) || left === 0) return text;
    await sleep(100);
  }
}

await vote(10);
// The leader may lose its last events with its process.
await untilNamed(10, EXPECTED[10]);
const leader = await cluster.untilLeader();
await cluster.kill(leader);
await validator.vote('precommit', 11n);
// Only one is left.
const another = cluster.names.find((name) => name !== leader);
await cluster.kill(another);
const held = validator.vote('precommit', 12n);
await sleep(OUTAGE_MS);
for (const name of [leader, another]) cluster.start(name);
await cluster.untilReady(...cluster.names);
await held;
await validator.pending;
await validator.proposeAt(0, 13n, blockOf('one'));
await validator.proposeAt(1, 13n, blockOf('another'));
await validator.vote('precommit', 15n);
await validator.pending;
for (const [height, expected] of Object.entries(EXPECTED)) {
  const text = await untilNamed(height, expected);
  check(`height ${height} has ${expected}`, expected.test(text), text);
}
for (const name of cluster.names) console.log(`${name}: ${(await cluster.must(name, 'audit', 'verify')).trim()}`);
await contest('the outage');
