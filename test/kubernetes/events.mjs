// What operators and machines do to the pods, by hand. `story.mjs` plays them in this order.

import { deepEqual, equal, match, notEqual, ok } from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { unsealFile } from '@quorumsign/home/keystore';
import { generateHomeKey } from '../../packages/home/dist/keystore/home-key.js';
import {
  ALL_PODS,
  allReady,
  COSIGNERS,
  cluster,
  hasLogged,
  inPod,
  leader,
  newHomeKey,
  podOf,
  pods,
  quorumsign,
  status,
  uids,
  untilAllReady,
  untilEach,
  upgrade,
  valuesFile,
} from './installation.mjs';
import { cutPower, diskFolder, kubectl, scratch, startNode, tryKubectl, until } from './kube.mjs';

const POD_PASSPHRASE = ['--passphrase-file', '/run/quorumsign/passphrase'];
const CA = ['--ca', join(cluster, 'ca')];

export const EVENTS = [
  { what: 'helm upgrade to another image', happens: anotherImage },
  { what: 'another limit, taken over without a restart', happens: anotherLimit },
  { what: 'a renewed certificate, taken over without a restart', happens: renewCertificate },
  { what: "drain of the leader's node", happens: drain },
  { what: "loss of power on the leader's node", happens: losePower },
  { what: 'all pods deleted at once', happens: deleteAll, mayMiss: true },
  { what: "beta's volume emptied: it stays out, and is replaced", happens: loseVolume },
  { what: 'backups to a volume and through standard output, and a restore through standard input', happens: backUp },
  { what: 'a restart without the Secrets of the shares', happens: restart },
];

async function anotherImage() {
  const before = await uids();
  await upgrade('--set', 'image.tag=next');
  for (const { image, uid } of await pods()) {
    match(image, /:next$/);
    ok(!before.includes(uid), 'expected new pods');
  }
}

async function anotherLimit() {
  const before = await uids();
  const changed = readFileSync(valuesFile, 'utf8').replace('roundMax: 1000', 'roundMax: 2000');
  await upgrade('-f', scratch('limits.yaml', changed));
  await untilEach('to take it over', (name) => hasLogged(name, /configuration reloaded/));
  deepEqual(await uids(), before);
}

async function renewCertificate() {
  const encoded = await kubectl('get', 'secret', 'alpha-tls', '-o', 'jsonpath={.data.cert\\.pem}');
  const old = scratch('cert.pem', Buffer.from(encoded, 'base64'));
  await quorumsign('certs', 'renew', ...CA, '--certificate', old, '--out', scratch('renewed'));
  const secret = ['create', 'secret', 'generic', 'alpha-tls', `--from-file=${scratch('renewed')}`];
  await kubectl('patch', 'secret', 'alpha-tls', '--patch', await kubectl(...secret, '--dry-run=client', '-o', 'json'));
  await until('alpha to use it', () => hasLogged('alpha', /certificate between cosigners renewed/));
}

async function drain() {
  const { node, cosigner } = await leader();
  await kubectl('drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=60s');
  const other = (await pods()).find((pod) => pod.cosigner !== cosigner && pod.isReady);
  const second = await tryKubectl('drain', other.node, '--ignore-daemonsets', '--timeout=5s');
  match(second.stderr, /disruption budget/);
  notEqual(second.code, 0);
  await kubectl('uncordon', node, other.node);
  await untilAllReady();
}

async function losePower() {
  const { node } = await leader();
  cutPower(node);
  await until(`node ${node} to be missed`, async () => !(await allReady()));
  await startNode(node);
  await untilAllReady();
}

async function deleteAll() {
  const before = await uids();
  await kubectl('delete', 'pods', ...ALL_PODS, '--wait=false');
  await until('new pods', async () => (await allReady()) && (await uids()).every((uid) => !before.includes(uid)));
}

export async function emptyVolume(name) {
  const folder = diskFolder(await kubectl('get', 'pvc', `home-${name}-0`, '-o', 'jsonpath={.spec.volumeName}'));
  ok(folder !== diskFolder(''), `${name} has no volume`);
  for (const file of readdirSync(folder)) rmSync(join(folder, file), { recursive: true, force: true });
}

async function loseVolume() {
  await kubectl('delete', 'pod', 'beta-0', '--wait=false');
  await emptyVolume('beta');
  // Kubernetes starts it again and again.
  await until('beta to say at its fourth start that it must be replaced', async () => {
    const { isReady, starts } = (await podOf('beta')) ?? {};
    ok(!(isReady && starts > 1), 'beta is ready with an emptied volume');
    return starts > 3 && hasLogged('beta', /FENCED.*members change --renew/, '--previous');
  });
  await replaceBeta();
  for (const name of COSIGNERS) equal((await status(name))?.epoch, 2);
  await until('alpha to name a needless Secret', () => hasLogged('alpha', /delete the Secret alpha-shares/));
  await kubectl('delete', 'secret', ...COSIGNERS.map((name) => `${name}-shares`));
  await kubectl('cp', 'alpha-0:/var/lib/quorumsign/shares', scratch('backup'));
  match(readdirSync(scratch('backup')).join('\n'), /^2-/m);
}

/** As docs/kubernetes.md#a-zone-is-lost has it, but under the same name. */
async function replaceBeta() {
  const change = await inPod('alpha', ['members', 'change', '--renew', 'beta', '--out', '-']);
  const admit = ['members', 'admit', scratch('change.json', change), '--sha256', hash('sha256', change)];
  await quorumsign(...admit, ...CA, '--helm', scratch('new'), await newHomeKey('beta'));
  await kubectl('scale', 'statefulset', 'beta', '--replicas=0');
  await kubectl('delete', 'pvc', 'home-beta-0');
  await kubectl('apply', '--server-side', '--force-conflicts', '-f', scratch('new/beta.yaml'));
  await kubectl('scale', 'statefulset', 'beta', '--replicas=1');
  const id = JSON.parse(change).id.slice(0, 8);
  for (const name of ['alpha', 'gamma']) await inPod(name, ['members', 'apply', id, '--detach', '--yes']);
  await untilAllReady();
}

async function backUp() {
  const { identity, recipient } = await generateHomeKey();
  const values = [`config.keys.backup={${recipient}}`, 'backupVolume.emptyDir.sizeLimit=10Mi'];
  await upgrade(...values.flatMap((each) => ['--set', `cosigners.members.alpha.${each}`]));
  await until('alpha to have a backup', async () => (await status('alpha'))?.backup?.current === true);
  const text = await inPod('alpha', ['backup', '--out', '-']);
  const { content } = await unsealFile('the backup', Buffer.from(text), { identity });
  const home = ['--home', '/var/lib/quorumsign-backup/tried'];
  await inPod('alpha', ['backup', 'restore', '-', ...home, ...POD_PASSPHRASE], content);
  await upgrade();
}

async function restart() {
  const before = await podOf('alpha');
  await kubectl('delete', 'pod', 'alpha-0');
  await until('alpha to be ready again', () => podOf('alpha').then((pod) => pod?.isReady && pod.uid !== before.uid));
}
