// A chain of real nodes goes on while changes of epoch go wrong. Strangers come, operators withdraw,
// a cosigner dies in the middle, and an old home is copied back. The shares are encrypted, and the
// `age` program opens a backup of them. No height may be missed.

import { deepEqual, equal, match } from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { clusterFor, FIRST, listenForSigner, onChain } from '../support/chain/served-row.mjs';
import { Cluster, freePorts } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { refreshShares, sharesOf } from '../support/members.mjs';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { Move, passphraseFlags } from './move.mjs';

/** Short, so that a kill comes within the few milliseconds between closing and beginning. */
const POLL_MS = 1;

export function installAge() {
  return installOnce('age', (folder) => fromDebian(folder, 'age'));
}

export function mishaps({ program, keep }) {
  return onChain({ program, commit: '2s', connect, keep }, async (net, cluster) => {
    const move = new Move(net, net.address, FIRST);
    await refuseStrangers(cluster, net.chainId);
    await killInTheMiddle(cluster, net);
    await openBackup(cluster, net.chainId);
    await copyOldHomeBack(cluster);
    await move.signedByUs('during all of this');
    return move.outcome();
  });
}

async function connect(net) {
  const lock = passphraseFlags(net);
  const cluster = await clusterFor(net, { nodes: listenForSigner(net), keyFlags: ['--never-signed', ...lock] });
  cluster.startFlags = lock;
  return cluster;
}

/** The other cluster has the same name, and a cosigner delta. Only its keys differ. */
async function refuseStrangers(cluster, chainId) {
  const other = stopAtEnd(await Cluster.create({ chainId, names: ['alpha', 'beta', 'delta'] }));
  await other.startAll();
  const theirs = join(other.directory, 'change.json');
  await other.must('alpha', 'members', 'change', '--threshold', '3', '--out', theirs);
  for (const name of other.names) await other.kill(name);
  await assertRefused(cluster, /REFUSED: the change starts from other members/, 'apply', theirs, '--yes');
  await refuseForeignCertificate(cluster, other);
}

async function refuseForeignCertificate(cluster, other) {
  const [peer, http] = (await freePorts(2)).map((port) => `delta=127.0.0.1:${port}`);
  const [file, homes] = [join(cluster.directory, 'change.json'), join(cluster.directory, 'new')];
  const members = cluster.names;
  await cluster.must('alpha', 'members', 'change', '--remove', 'gamma', '--add', peer, '--out', file);
  const sha256 = hash('sha256', readFileSync(file));
  const admit = ['admit', file, '--sha256', sha256, '--out', homes, '--plaintext-shares', '--http', http];
  await assertRefused(cluster, /do not trust the CA/, ...admit, '--ca', join(other.out, 'ca'));
  await cluster.must('alpha', 'members', ...admit, '--ca', join(cluster.out, 'ca'));
  cluster.adopt('delta', join(homes, 'delta'));
  cpSync(join(other.home('delta'), 'tls'), join(cluster.home('delta'), 'tls'), { recursive: true });
  cluster.start('delta');
  for (const name of members) await cluster.must(name, 'members', 'apply', file, '--detach', '--yes');
  const refusal = () =>
    /"peer":"delta","reason":"[^"]*certificate[^"]*"/.exec(members.map((name) => cluster.log(name)).join());
  await cluster.until(() => refusal() !== null, 'a member to refuse the certificate of delta');
  console.log(`   a newcomer with a foreign certificate: ${refusal()}`);
  for (const name of members) await cluster.must(name, 'members', 'withdraw');
  await cluster.must('delta', 'members', 'withdraw');
  await cluster.kill('delta');
  cluster.start('delta');
  await cluster.until(() => cluster.log('delta').split('"msg":"started"').length > 2, 'delta to start again');
  match(await cluster.must('delta', 'members', 'show'), /this cosigner has withdrawn/);
  deepEqual(sharesOf(cluster, 'delta'), []);
  await cluster.lose('delta');
}

/** beta deals, and dies when it has closed the old epoch. The others go on without it. */
async function killInTheMiddle(cluster, net) {
  const hasClosed = () => cluster.log('beta').includes('"msg":"epoch closed"');
  const killed = cluster.until(hasClosed, 'beta to close the first epoch', POLL_MS).then(() => cluster.kill('beta'));
  await refreshShares(cluster, async () => {
    await killed;
    const height = await net.height();
    await net.untilHeight(height + 2, 20_000);
    const { epoch } = await cluster.status('alpha');
    console.log(`   beta was killed after its closing, at height ${height}; alpha signs in epoch ${epoch}`);
    cluster.start('beta');
  });
}

/** The steps of docs/backups.md#a-new-passphrase, and then a refresh. */
async function openBackup(cluster, chainId) {
  const key = join(cluster.directory, 'alpha-backup.key');
  age('age-keygen', '-o', key);
  const setting = `keys: { backup: [${age('age-keygen', '-y', key).stdout.trim()}] }`;
  cluster.configure(/^keys: .*$/m, setting, ['alpha']);
  await cluster.must('alpha', 'config', 'reload');
  cpSync(cluster.home('gamma'), oldHome(cluster), { recursive: true, filter: (path) => !path.endsWith('.sock') });
  const epoch = await refreshShares(cluster);
  const isOnlyNew = (name) =>
    sharesOf(cluster, name).every((each) => each.startsWith(`${epoch}-`) || each.startsWith('sealed-seed-'));
  await cluster.until(() => cluster.names.every(isOnlyNew), 'the old shares to be destroyed');
  const [folder] = sharesOf(cluster, 'alpha');
  const open = (name) => age('age', '-d', '-i', key, join(cluster.home(name), 'shares', folder, `${chainId}.age`));
  match(open('alpha').stdout, /"share"/);
  match(open('beta').stderr, /no identity matched/);
  console.log(`   each home has only shares/${folder}; age opens that of alpha with its backup key, not that of beta`);
}

async function copyOldHomeBack(cluster) {
  await cluster.kill('gamma');
  rmSync(cluster.home('gamma'), { recursive: true });
  cpSync(oldHome(cluster), cluster.home('gamma'), { recursive: true });
  const child = cluster.start('gamma');
  await cluster.until(() => child.ended !== undefined, 'gamma to end');
  const said = /FENCED[^"]*/.exec(cluster.log('gamma'))?.[0] ?? '';
  console.log(`   an old home ends with ${child.ended}: ${said}`);
  equal(child.ended, '3');
  match(said, /members change --renew gamma/);
}

/** Runs `members …` on alpha, which must refuse it with these words. */
async function assertRefused(cluster, words, ...args) {
  const { status, stderr } = await cluster.runBeside('alpha', 'members', ...args);
  console.log(`   members ${args[0]}: exit ${status}, ${stderr.trim()}`);
  match(stderr, words);
}

function oldHome(cluster) {
  return join(cluster.directory, 'old-gamma');
}

function age(name, ...args) {
  return spawnSync(join(installAge().folder, 'usr', 'bin', name), args, { encoding: 'utf8' });
}
