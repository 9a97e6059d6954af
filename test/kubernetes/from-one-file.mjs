// The jobs of docs/kubernetes.md that use the cluster file.

import { deepEqual, equal, match } from 'node:assert/strict';
import { join } from 'node:path';
import { isVoting } from '../support/chain/outcome.mjs';
import { emptyVolume } from './events.mjs';
import {
  ALL_PODS,
  COSIGNERS,
  cluster,
  edit,
  hasLogged,
  inPod,
  program,
  quorumsign,
  status,
  uids,
  untilAllReady,
  untilEach,
  upgrade,
  valuesFile,
} from './installation.mjs';
import { kubectl, must, NAMESPACE, run, scratch, until } from './kube.mjs';

const file = join(cluster, 'cluster.yaml');
const sideAt = async (name) => (await status(name))?.chains.find(({ chainId }) => chainId === 'side-1');

export const EVENTS_FROM_ONE_FILE = [
  { what: 'from one file: a further chain', happens: addChain },
  { what: 'from one file: a next key for that chain', happens: nextKey },
  { what: "from one file: gamma's volume is replaced", happens: replace },
  { what: 'from one file: two volumes are lost', happens: recover, mayMiss: true },
  { what: 'the further chain is paused, and resumed with a state on standard input', happens: resume },
];

const apply = async (expected, ...more) => (await withFile(expected, 'cluster', 'apply', ...more)).stdout;

async function withFile(expected, ...args) {
  const flags = ['-f', file, '--yes', '--offline-passphrase-file', scratch('offline.pass', 'the offline passphrase\n')];
  const { code, stdout, stderr } = await run(program, [...args, ...flags]);
  console.log(`$ quorumsign ${args.join(' ')}\n${stderr}${stdout}`.replace(/^(?=.)/gm, '    '));
  equal(code, expected, `the exit code of ${args.join(' ')}`);
  return { stdout, stderr };
}

async function addChain(net) {
  const before = await uids();
  await quorumsign('cluster', 'init', '-f', file, ...COSIGNERS.flatMap((name) => ['--pod', `${NAMESPACE}/${name}`]));
  scratch('cluster/side.json', await must(net.program, ['gen-validator']));
  edit(file, ({ chains }) => chains.push({ chainId: 'side-1', keyFile: 'side.json', rpc: 'none' }));
  const later = await apply(1);
  edit(valuesFile, ({ config, cosigners }) => {
    config.chains.push(JSON.parse(/chains in Helm's values, and run helm upgrade: (.*)/.exec(later)[1]));
    for (const [, name, added] of later.matchAll(/cosigners\.members\.(\w+)\.config .*helm upgrade: (.*)/g))
      cosigners.members[name].config = { ...cosigners.members[name].config, ...JSON.parse(added) };
  });
  await upgrade();
  await untilEach('to stand by for side-1', async (name) => (await sideAt(name))?.pause?.cause === 'standby');
  match(await quorumsign('resume', 'side-1', '--never-signed', '--yes', '-f', file), /now signs for side-1/);
  await apply(0);
  deepEqual(await uids(), before);
}

async function nextKey(net) {
  const keys = (...args) => quorumsign('keys', ...args, '--chain-id', 'side-1', '--yes', '-f', file);
  const before = await uids();
  const { address: old } = await sideAt('alpha');
  const key = await must(net.program, ['gen-validator']);
  const { address } = JSON.parse(
    await keys('next', '--key', scratch('next.json', key), '--never-signed', '-o', 'json'),
  );
  match(key, new RegExp(address));
  await keys('switch', '--height', 'now');
  await keys('remove', '--address', old, '--without-votes', '--even-if-active', old);
  for (const name of COSIGNERS) equal((await sideAt(name)).address, address);
  await apply(0);
  deepEqual(await uids(), before);
}

async function replace() {
  const { epoch } = await status('alpha');
  await kubectl('delete', 'secret', '--ignore-not-found', 'gamma-shares');
  await upgrade('--set', 'cosigners.paused={gamma}');
  await kubectl('scale', 'statefulset', 'gamma', '--replicas=0');
  await kubectl('delete', 'pvc', 'home-gamma-0');
  await kubectl('scale', 'statefulset', 'gamma', '--replicas=1');
  await until('gamma to be paused', () => hasLogged('gamma', /paused:/));
  match(await apply(1, '--renew=gamma'), /LATER: Start gamma/);
  await upgrade();
  await untilAllReady();
  await apply(0);
  for (const name of COSIGNERS) equal((await status(name)).epoch, epoch + 1);
}

async function recover(net) {
  const { epoch } = await status('alpha');
  const lost = ['beta', 'gamma'];
  await kubectl('delete', 'secret', '--ignore-not-found', ...COSIGNERS.map((name) => `${name}-shares`));
  await kubectl('scale', 'statefulset', ...lost, '--replicas=0');
  await until('only alpha to be left', async () => (await uids()).length === 1);
  for (const name of lost) await emptyVolume(name);
  await kubectl('scale', 'statefulset', ...lost, '--replicas=1');
  const recoverAbove = async (expected) => {
    const floor = (await net.height()) + 2;
    await net.untilHeight(floor, 60_000);
    const floors = [`--floor=${net.chainId}=${floor}`, '--floor=side-1=5'];
    return (await withFile(expected, 'recover', ...lost.map((name) => `--destroyed=${name}`), ...floors)).stderr;
  };
  await upgrade('--set', `cosigners.paused={${COSIGNERS}}`);
  match(await recoverAbove(1), /Kubernetes runs alpha, beta, gamma, or may start/);
  await kubectl('delete', 'pod', ...ALL_PODS);
  await untilEach('to be paused', (name) => hasLogged(name, /paused:/));
  match(await recoverAbove(0), /beta +restore.*LATER: Start alpha, beta, gamma/s);
  await upgrade();
  await untilAllReady();
  await untilEach('to have new key shares', async (name) => (await status(name))?.epoch === epoch + 2);
  await apply(0);
  await until('votes in the blocks', () => isVoting(net));
}

async function resume() {
  await inPod('alpha', ['pause', 'side-1', '--yes']);
  await until('beta to hold side-1', async () => (await sideAt('beta'))?.pause?.cause !== undefined);
  const state = JSON.stringify({ height: '70', round: 0, step: 3 });
  await inPod('alpha', ['resume', 'side-1', '--state', '/dev/stdin', '--yes'], state);
  await until('beta to have that floor', async () => (await sideAt('beta'))?.height === '70');
  equal((await sideAt('beta')).pause?.cause, undefined);
}
