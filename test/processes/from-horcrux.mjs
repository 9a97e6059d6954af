// The real files of a 2-of-3 Horcrux cluster become a cluster of ours, with the commands that an
// operator types (docs/operation/from-horcrux.md). Its cosigners sign for the same validator, and
// nothing that Horcrux can have signed. Then they get new shares, and one of them dies.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Checker } from '../support/checker.mjs';
import {
  CHAIN,
  clusterOfShards,
  files,
  importShards,
  LAST_HEIGHT as last,
  writeHorcruxHomes,
} from '../support/horcrux.mjs';
import { refreshShares } from '../support/members.mjs';
import { blockOf, Validator } from '../support/validator.mjs';

/** Heights that are voted for in each part. */
const HEIGHTS = 20n;

const checker = new Checker();
const validator = new Validator({ chainId: CHAIN, checker });
const nodes = await validator.start();
const directory = mkdtempSync(join(tmpdir(), 'quorumsign-horcrux-'));
const homes = writeHorcruxHomes(directory);
const cluster = await clusterOfShards(homes, nodes);
const problems = [];
try {
  await importShards(cluster, homes, ['--plaintext-shares']);
  await cluster.startAll();

  const [node] = validator.nodes;
  const key = Buffer.from(await node.getPublicKey()).toString('base64');
  const expected = files['priv_validator_key.json'].pub_key.value;
  if (key !== expected) problems.push(`expected the key ${expected}, found ${key}`);
  // Horcrux may have signed one height more than it wrote down.
  for (const height of [last, last + 1n]) {
    const timestamp = { seconds: 1n, nanos: 0 };
    const answer = await node.signVote({ type: 'precommit', height, round: 9, blockId: blockOf(height), timestamp });
    if (answer.kind !== 'refused') problems.push(`height ${height}: expected a refusal, found ${answer.kind}`);
  }
  // The first height that a node asks a new cluster for may be refused. It asked for that above.
  await vote(last + 2n);
  await horcruxSignedOn();
  await refreshShares(cluster);
  await vote(last + 2n + HEIGHTS);
  await cluster.kill('beta');
  await vote(last + 2n + 2n * HEIGHTS);
} finally {
  await validator.stop();
  await cluster.stop();
  rmSync(directory, { recursive: true });
}
const { asked, missed, refused } = validator;
console.log(
  `from Horcrux: ${asked} votes, ${missed.length} missed, ${refused.length} refused, ${checker.doubled.length} doubled`,
);
problems.push(...missed, ...refused, ...checker.doubled);
for (const each of problems) console.log(`!! ${each}`);
process.exitCode = problems.length === 0 ? 0 : 1;

/** Somebody has left Horcrux running. The next import on a cosigner that takes part says so. */
async function horcruxSignedOn() {
  await cluster.kill('alpha');
  const state = { ...files.state[`${CHAIN}_share_sign_state.json`], height: `${last + 1000n}` };
  writeFileSync(join(homes[0], 'state', `${CHAIN}_share_sign_state.json`), JSON.stringify(state));
  const { status, stderr } = await cluster.runBeside('alpha', 'keys', 'import', '--from', 'horcrux', homes[0]);
  if (status !== 1 || !stderr.includes('Horcrux has signed after this cosigner began to'))
    problems.push(`expected a refusal while Horcrux signs, found ${status}: ${stderr}`);
  cluster.start('alpha');
  await cluster.untilReady('alpha');
}

async function vote(first) {
  for (let height = first; height < first + HEIGHTS; height++) {
    await validator.vote('prevote', height);
    await validator.vote('precommit', height);
  }
}
