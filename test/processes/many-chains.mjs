// Life with 33 chains and encrypted shares (docs/chains.md), while one of them votes:
// a start beside a damaged share, a chain that is removed at one cosigner after the other, the leader
// first, and then for good. Exit code 0 only if no vote was missed, refused or signed twice.

import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { Cluster, program } from '../support/cluster.mjs';
import { passphraseFlags, restart, secretFile } from '../support/cosigner-steps.mjs';
import { signingCluster } from '../support/fixture.mjs';
import { files } from '../support/horcrux.mjs';
import { refreshShares } from '../support/members.mjs';
import { suite } from '../support/suite.mjs';

const CHAINS = 33;
const BLOCK_MS = 250;

suite({ parts: ['life with 33 chains and encrypted shares'] });
// Its homes are made below, from a list of chains.
const create = () => new Cluster({ names: ['alpha', 'beta', 'gamma'], command: [program] });
const made = { chainId: 'chain-0', create, start: false };
const { cluster, nodes, checker, keepVoting, contest } = await signingCluster(made);
const sharesOf = (name) => join(cluster.home(name), 'shares');
const filesOf = (name, pattern) => globSync(join(sharesOf(name), '**', pattern));
// Not `filesOf`: a directory may vanish while it is read.
const isEpoch = (entry) => !/^(home\.key|sealed-seed-)/.test(entry);
const hasOneEpoch = (name) => readdirSync(sharesOf(name)).filter(isEpoch).length === 1;

async function startBesideDamage() {
  const [file] = filesOf('gamma', 'chain-7.age');
  const content = readFileSync(file);
  await restart(cluster, 'gamma', () => writeFileSync(file, 'damaged'));
  await contest('a start beside a damaged share');
  const { chains, badChains } = await cluster.status('gamma');
  assert.deepEqual([chains.length, badChains.map(({ chainId }) => chainId)], [CHAINS - 1, ['chain-7']]);
  const doctor = await cluster.runBeside('gamma', 'doctor');
  assert.notEqual(doctor.status, 0);
  assert.match(doctor.stdout, /ERROR +chain-7 +chain-7 IS NOT SERVED/);
  writeFileSync(file, content);
  assert.match(await cluster.must('gamma', 'config', 'reload'), /chain chain-7 added/);
  await contest('the repair of the share');
}

async function removeForGood() {
  const leader = await cluster.untilLeader();
  for (const name of new Set([leader, ...cluster.names])) {
    cluster.configure('  - chainId: "chain-9"\n    nodes: []\n', '', [name]);
    assert.equal((await cluster.must(name, 'config', 'reload')).trim(), 'chain chain-9 removed');
    await contest(`the removal of a chain on ${name}`);
  }
  for (const name of cluster.names) {
    for (const file of filesOf(name, 'chain-9.*')) rmSync(file);
    assert.match(await cluster.must(name, 'config', 'reload'), /chain-9 is forgotten/);
    await contest(`the removal of its shares on ${name}`);
  }
  await refreshShares(cluster);
  await contest('the refresh');
  for (const name of cluster.names) {
    await cluster.until(() => hasOneEpoch(name), `the shares of ${name}`);
    assert.equal(filesOf(name, '*.age').length, CHAINS - 1);
    assert.deepEqual(filesOf(name, 'chain-9.*'), []);
  }
}

const key = secretFile(JSON.stringify(files['priv_validator_key.json']));
const list = Array.from({ length: CHAINS }, (_, at) => ({
  chainId: `chain-${at}`,
  key,
  neverSigned: true,
  nodes: at === 0 ? nodes : [],
}));
const lock = passphraseFlags();
const chains = ['--chains', secretFile(JSON.stringify(list))];
await cluster.createHomes(['--cluster', 'fleet', '--threshold', '2', ...chains, ...lock]);
// With a backup key, a start also encrypts anew each share that seems to lack it.
const backup = await identityToRecipient(await generateX25519Identity());
cluster.configure('backup: []', `backup: [${backup}]`);
cluster.startFlags = lock;
await cluster.startAll();
await refreshShares(cluster);
await cluster.until(() => cluster.names.every(hasOneEpoch), 'the old shares to go');
const stopVoting = keepVoting(BLOCK_MS);
await cluster.until(() => checker.signatures > 0, 'a vote to contest');
await startBesideDamage();
await removeForGood();
await stopVoting();
