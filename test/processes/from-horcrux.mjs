// The real files of a 2-of-3 Horcrux cluster become a cluster of ours, with the commands that an
// operator types (docs/move-in.md#from-horcrux). Its cosigners sign for the same validator, and
// nothing that Horcrux can have signed. Then they get new shares, and one of them dies.

import { equal, match } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { restart } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { CHAIN, clusterOfShards, files, importShards, LAST_HEIGHT, writeHorcruxHomes } from '../support/horcrux.mjs';
import { refreshShares } from '../support/members.mjs';
import { suite, temporaryDirectory } from '../support/suite.mjs';
import { blockOf } from '../support/validator.mjs';

/** Heights that are voted for in each part. */
const HEIGHTS = 20;
const STEPS = ['prevote', 'precommit'];

suite({ parts: ['the files of Horcrux become a cluster'] });
const homes = writeHorcruxHomes(temporaryDirectory('horcrux'));
const create = ({ nodes }) => clusterOfShards(homes, nodes);
const { cluster, validator, chain, vote, contest } = await signingCluster({ chainId: CHAIN, create, start: false });
await importShards(cluster, homes, ['--plaintext-shares']);
await cluster.startAll();

const [node] = validator.nodes;
equal((await node.getPublicKey()).toBase64(), files['priv_validator_key.json'].pub_key.value);
// Horcrux may have signed one height more than it wrote down.
for (const height of [LAST_HEIGHT, LAST_HEIGHT + 1n]) {
  const timestamp = { seconds: 1n, nanos: 0 };
  const answer = await node.signVote({ type: 'precommit', height, round: 9, blockId: blockOf(height), timestamp });
  equal(answer.kind, 'refused', `height ${height} is not refused`);
}
// The first height that a node asks a new cluster for may be refused. It asked for that above.
chain.height = LAST_HEIGHT + 1n;
await vote(HEIGHTS, STEPS);
await restart(cluster, 'alpha', horcruxSignedOn);
await refreshShares(cluster);
await vote(HEIGHTS, STEPS);
await cluster.kill('beta');
await vote(HEIGHTS, STEPS);
await contest('the kill of beta');

/** Somebody has left Horcrux running. The next import on a cosigner that takes part says so. */
async function horcruxSignedOn() {
  const state = { ...files.state[`${CHAIN}_share_sign_state.json`], height: `${LAST_HEIGHT + 1000n}` };
  writeFileSync(join(homes[0], 'state', `${CHAIN}_share_sign_state.json`), JSON.stringify(state));
  const { status, stderr } = await cluster.runBeside('alpha', 'keys', 'import', '--from', 'horcrux', homes[0]);
  match(stderr, /Horcrux has signed after this cosigner began to/);
  equal(status, 1);
}
