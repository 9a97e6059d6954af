// One chain of `notify.mjs`, inside its namespaces. The kernel ends all processes with this one.
// The node begins with its own key, so every run begins with a move.

import { execFileSync } from 'node:child_process';
import { appendFileSync, copyFileSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execute } from '../../chaos/sick/hosts.mjs';
import { Cluster, freePorts, HEIGHT_JUMP, program } from '../../support/cluster.mjs';
import { MockReceivers, SECRET } from '../../support/mock-receivers.mjs';
import { Operator, say } from '../operator.mjs';
import { CHAIN_ID, edit, NODES, SdkNet } from '../sdk-net.mjs';
import { Phone } from './phone.mjs';
import { CHAINS } from './steps.mjs';

process.stdin.resume().once('end', () => process.exit(1));
const { chain, only, node, old } = JSON.parse(process.argv[2]);
const { window, steps } = CHAINS[chain];
const receivers = await new MockReceivers().start();
const net = new SdkNet(node);
const diskOf = (name) => join(tmpdir(), `${name}.disk`);

await net.init();
edit(net.config('first', 'genesis.json'), (text) => text.replace(/(?<="signed_blocks_window":")\d+/, `${window}`));
await net.makeGenesis({ pubkey: await net.run('ours', 'comet', 'show-validator'), laddr: '' });
const address = `127.0.0.1:${(await freePorts(1))[0]}`;
const cluster = await createCluster();
const operator = new Operator({ net, cluster, prometheus: undefined, browser: undefined, pictures: undefined });
const phone = new Phone({ net, cluster, receivers, operator });
for (const name of cluster.names) await putOnDisk(name);
if ('upgrade' in steps && only.includes('upgrade')) cluster.programs.set('alpha', [old]);
for (const name of cluster.names) if (!cluster.programs.has(name)) setNotify(name);
await net.start(...NODES);
await cluster.startAll();
await move();
for (const [name, step] of Object.entries(steps).filter(([each]) => only.includes(each))) {
  say(`== ${name}`);
  await step({ net, cluster, operator, phone, receivers, disk: diskOf('beta'), setNotify });
}
for (const name of cluster.names) {
  const shown = cluster.log(name) + (await cluster.runBeside(name, 'status', '-o', 'json')).stdout;
  operator.expect(!shown.includes(SECRET), `${name} shows a token`);
}
operator.expect(receivers.complaints.length === 0, receivers.complaints.join('\n'));
process.exit(operator.problems.length === 0 ? 0 : 1);

async function createCluster() {
  const nodeId = `${execFileSync(program, ['keys', 'node-id', net.config('ours', 'node_key.json')])}`.trim();
  const made = await Cluster.create({
    chainId: CHAIN_ID,
    keyFile: net.config('ours', 'priv_validator_key.json'),
    keyFlags: ['--plaintext-shares'],
    nodes: [`noise://${nodeId}@${address}`],
    heightJump: HEIGHT_JUMP,
    more: ['ours', 'first'].flatMap((name) => ['--rpc', net.url(name)]),
  });
  // On a busy machine, the default would have the cosigners elect all the time.
  for (const name of made.names)
    edit(join(made.home(name), 'quorumsign.yaml'), (text) => text.replace('election: 300ms', 'election: 1500ms'));
  // A node accepts one peer id, so the cosigners share theirs.
  const identityOf = (name) => join(made.home(name), 'tls', 'node-identity.key');
  for (const name of ['beta', 'gamma']) copyFileSync(identityOf('alpha'), identityOf(name));
  return made;
}

/** A file system of its own can be frozen. And a home that stayed on the tmpfs would be an incident. */
async function putOnDisk(name) {
  const disk = diskOf(name);
  mkdirSync(disk);
  await execute('mkfs.ext4', '-q', '-N', '1024', '-O', '^has_journal,^resize_inode', `${disk}.image`, '4G');
  await execute('mount', '-t', 'ext4', '-o', 'loop,noinit_itable', `${disk}.image`, disk);
  await execute('mv', cluster.home(name), join(disk, 'home'));
  symlinkSync(join(disk, 'home'), cluster.home(name));
}

function setNotify(name) {
  const home = cluster.home(name);
  appendFileSync(join(home, 'quorumsign.yaml'), `notify: ${JSON.stringify(receivers.save(home))}\n`);
}

async function move() {
  say('== move');
  const { peerId } = JSON.parse(await cluster.must('beta', 'keys', 'show', '--node-identity', '-o', 'json'));
  await phone.seesVotes();
  await net.stop('ours');
  rmSync(net.config('ours', 'priv_validator_key.json'));
  const laddr = `priv_validator_laddr = "noise://${peerId}@${address}"`;
  edit(net.config('ours', 'config.toml'), (text) => text.replace(/^priv_validator_laddr = .*/m, laddr));
  const state = join(net.directory, 'old-state.json');
  copyFileSync(join(net.directory, 'ours', 'data', 'priv_validator_state.json'), state);
  await net.start('ours');
  await cluster.must('beta', 'resume', CHAIN_ID, '--state', state, '--yes');
  await phone.staysQuiet();
}
