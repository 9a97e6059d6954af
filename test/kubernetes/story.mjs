// What operators and machines do to a cluster in Kubernetes, while a chain goes on. After each
// event, the chain's blocks show which votes of our validator are missing. `kubernetes.mjs` starts
// this inside the machine.

import { createHash, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { unsealFile } from '@quorumsign/home/keystore';
import { generateHomeKey } from '../../packages/home/dist/keystore/home-key.js';
import { Net, SENTRIES } from '../support/chain/net.mjs';
import { faultsOf, isVoting, judge } from '../support/chain/outcome.mjs';
import { root, sleep } from '../support/cluster.mjs';
import { excuseByLoad } from '../support/excuse.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { isBusy } from '../support/patience.mjs';
import { checkNone, pass, suite } from '../support/suite.mjs';
import { eventsFromOneFile } from './from-one-file.mjs';
import {
  allReady,
  changedCopy,
  cutPower,
  describeFailure,
  diskFolder,
  helm,
  inPod,
  kubectl,
  leader,
  must,
  NAMESPACE,
  pods,
  prepareVolumes,
  run,
  startControlPlane,
  startNode,
  status,
  tryKubectl,
  until,
  ZONES,
} from './kube.mjs';
import { sidecarEvents } from './sidecar.mjs';

const { STATE, PROGRAMS, IMAGE, COMETBFT } = process.env;
/** The address of this machine that the pods can reach. */
const OWN_ADDRESS = '10.200.0.1';
const COSIGNERS = ['alpha', 'beta', 'gamma'];
const LOOK_MS = 1000;
const RESTART_MS = 5000;
const BY_HAND_MS_MAX = 4 * 3600_000;
const WARM_UP_MS_MAX = 120_000;
const HEIGHT_MS_MAX = 5000;
/** Heights that are checked after each event. */
const AFTER = 5;
const POD_PASSPHRASE = ['--passphrase-file', '/run/quorumsign/passphrase'];

const chart = join(root, 'deploy', 'helm', 'quorumsign');
const cluster = join(STATE, 'tmp', 'cluster');
const program = join(STATE, 'program', 'bin', 'quorumsign');
const values = ['-f', join(cluster, 'values.yaml'), '--set', 'image.pullPolicy=Never'];
const rows = [];
const passphraseOf = (name) => join(STATE, 'tmp', `${name}.pass`);

async function upgrade(...more) {
  await helm('upgrade', 'signer', chart, ...values, '--timeout', '5m', ...more);
}

/**
 * Starts the chain without the two nodes of our validator.
 *
 * @returns where these will wait for their signer
 */
async function startOthers(net) {
  const addresses = SENTRIES.map((at) => net.signerAddress(at, 'tcp').replace('127.0.0.1', OWN_ADDRESS));
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index]);
  await net.start(net.nodes.filter((at) => !SENTRIES.includes(at)));
  return addresses;
}

/** Leaves the cluster to somebody who tries the documentation. */
async function byHand(net) {
  const addresses = await startOthers(net);
  const file = join(STATE, 'tmp', 'running');
  writeFileSync(file, '');
  console.log(`chain ${net.chainId}, key file ${net.keyFile}
its nodes wait for a signer at ${addresses.join(' and ')}; an RPC port is ${net.ports[net.nodes.length + 1]}
image ${IMAGE}, program ${program}, chart ${chart}, default storage class local

a shell in there:  STATE=${STATE} PROGRAMS=${PROGRAMS} ${join(root, 'test/kubernetes/machine/machine.sh')} in \\
  env PATH=${PROGRAMS}/bin:$PATH KUBECONFIG=${STATE}/keys/admin.kubeconfig TMPDIR=${STATE}/tmp HOME=${STATE}/tmp bash
to end it:         rm ${file}`);
  const restart = async () => {
    // A node ends if no signer comes within some seconds. An operator has it started again.
    await net.start(SENTRIES.filter((at) => !net.processes.has(`node${at}`)));
    await sleep(RESTART_MS);
    return !existsSync(file);
  };
  await until('an end', restart, BY_HAND_MS_MAX);
}

/** @returns the flag that encrypts this cosigner's shares */
async function newHomeKey(name) {
  const file = join(STATE, 'tmp', `${name}.json`);
  rmSync(file, { force: true });
  await must(program, ['keys', 'init', '--passphrase-file', passphraseOf(name), '--out', file]);
  return `--home-key=${name}=${file}`;
}

async function install(net) {
  const addresses = await startOthers(net);
  for (const name of COSIGNERS) writeFileSync(passphraseOf(name), randomBytes(24).toString('base64'), { mode: 0o600 });
  await must(program, [
    ...['cluster', 'create', '--chain-id', net.chainId, '--threshold', '2', '--helm', cluster],
    ...COSIGNERS.flatMap((name) => ['--cosigner', `${name}=${name}:7070`]),
    ...addresses.flatMap((address) => ['--node', address]),
    ...['--key', net.keyFile, '--never-signed'],
    ...(await Promise.all(COSIGNERS.map(newHomeKey))),
  ]);
  await kubectl('create', 'namespace', NAMESPACE);
  await kubectl('label', 'namespace', NAMESPACE, 'pod-security.kubernetes.io/enforce=restricted');
  for (const name of COSIGNERS) {
    await kubectl('apply', '--server-side', '-f', join(cluster, `${name}.yaml`));
    await kubectl('create', 'secret', 'generic', `${name}-passphrase`, `--from-file=passphrase=${passphraseOf(name)}`);
  }
  await helm('install', 'signer', chart, ...values);
  await until('all cosigners to be ready', allReady);
  await net.start(SENTRIES);
}

const EVENTS = [
  {
    what: 'helm upgrade to another image',
    async happens() {
      const before = await pods();
      await upgrade('--set', 'image.tag=next');
      const after = await pods();
      if (after.some(({ image }) => !image.endsWith(':next'))) throw new Error('expected the new image in every pod');
      if (after.some(({ uid }) => before.some((pod) => pod.uid === uid))) throw new Error('expected new pods');
    },
  },
  {
    what: 'another limit, taken over without a restart',
    async happens() {
      const before = (await pods()).map(({ uid }) => uid).sort();
      const changed = changedCopy(join(cluster, 'values.yaml'), 'limits.yaml', (text) =>
        text.replace('roundMax: 1000', 'roundMax: 2000'),
      );
      await upgrade('--set', 'image.tag=next', '-f', changed);
      const isTaken = async (name) => (await kubectl('logs', `${name}-0`)).includes('configuration reloaded');
      await until('every cosigner to take it over', async () =>
        (await Promise.all(COSIGNERS.map(isTaken))).every(Boolean),
      );
      const after = (await pods()).map(({ uid }) => uid).sort();
      if (after.join() !== before.join()) throw new Error('expected the same pods as before');
    },
  },
  {
    what: 'a renewed certificate, taken over without a restart',
    async happens() {
      const encoded = await kubectl('get', 'secret', 'alpha-tls', '-o', 'jsonpath={.data.cert\\.pem}');
      const old = changedCopy(join(cluster, 'README.txt'), 'cert.pem', () => Buffer.from(encoded, 'base64').toString());
      const renewed = join(STATE, 'tmp', 'renewed');
      await must(program, ['certs', 'renew', '--ca', join(cluster, 'ca'), '--certificate', old, '--out', renewed]);
      const secret = ['create', 'secret', 'generic', 'alpha-tls', `--from-file=${renewed}`];
      const patch = await kubectl(...secret, '--dry-run=client', '-o', 'json');
      await kubectl('patch', 'secret', 'alpha-tls', '--patch', patch);
      await until('alpha to use it', async () =>
        (await kubectl('logs', 'alpha-0')).includes('certificate between cosigners renewed'),
      );
    },
  },
  {
    what: "drain of the leader's node",
    async happens() {
      const { node, cosigner } = await leader();
      await must('kubectl', ['drain', node, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=60s']);
      const other = (await pods()).find((pod) => pod.cosigner !== cosigner && pod.isReady);
      const second = await run('kubectl', ['drain', other.node, '--ignore-daemonsets', '--timeout=5s']);
      if (second.code === 0 || !/disruption budget/.test(second.stderr))
        throw new Error(`expected the budget to refuse a second drain, found ${second.code}: ${second.stderr}`);
      await must('kubectl', ['uncordon', node, other.node]);
      await until('all cosigners to be ready', allReady);
    },
  },
  {
    what: "loss of power on the leader's node",
    async happens() {
      const { node } = await leader();
      cutPower(node);
      await until(`node ${node} to be missed`, async () => !(await allReady()));
      await startNode(node);
      await until('all cosigners to be ready', allReady);
    },
  },
  {
    what: 'all pods deleted at once',
    mayMiss: true,
    async happens() {
      const before = (await pods()).map(({ uid }) => uid);
      await kubectl('delete', 'pods', '-l', 'app.kubernetes.io/component=cosigner', '--wait=false');
      await until('all cosigners to be ready again', async () =>
        (await allReady()) ? (await pods()).every(({ uid }) => !before.includes(uid)) : false,
      );
    },
  },
  {
    what: "beta's volume emptied: it stays out, and is replaced",
    async happens() {
      await loseVolume('beta');
      await replace('beta');
      await until('all cosigners to be ready', allReady);
      const epochs = await Promise.all(COSIGNERS.map(async (name) => (await status(name))?.epoch));
      if (epochs.some((epoch) => epoch !== 2)) throw new Error(`expected epoch 2 everywhere, found ${epochs}`);
      await until('alpha to name the Secret that is not needed any more', async () =>
        /delete the Secret alpha-shares/.test(await kubectl('logs', 'alpha-0')),
      );
      await kubectl('delete', 'secret', ...COSIGNERS.map((name) => `${name}-shares`));
      const backup = join(STATE, 'tmp', 'backup');
      await kubectl('cp', 'alpha-0:/var/lib/quorumsign/shares', backup);
      if (!readdirSync(backup).some((name) => name.startsWith('2-')))
        throw new Error(`expected a backup of epoch 2, found ${readdirSync(backup)}`);
    },
  },
  {
    what: 'backups to a volume and through standard output, and a restore through standard input',
    async happens() {
      const { identity, recipient } = await generateHomeKey();
      const same = ['--set', 'image.tag=next'];
      const alpha = ['--set', `cosigners.members.alpha.config.keys.backup={${recipient}}`];
      await upgrade(...same, ...alpha, '--set', 'cosigners.members.alpha.backupVolume.emptyDir.sizeLimit=10Mi');
      await until('alpha to have a backup', async () => (await status('alpha'))?.backup?.current === true);
      const text = await inPod('alpha', ['backup', '--out', '-']);
      const { content: input } = await unsealFile('the backup', Buffer.from(text), { identity });
      const home = ['--home', '/var/lib/quorumsign-backup/tried'];
      await inPod('alpha', ['backup', 'restore', '-', ...home, ...POD_PASSPHRASE], input);
      await upgrade(...same);
    },
  },
  {
    what: 'a restart without the Secrets of the shares',
    async happens() {
      const uid = (await pods()).find(({ cosigner }) => cosigner === 'alpha')?.uid;
      await kubectl('delete', 'pod', 'alpha-0');
      await until('alpha to be ready again', async () =>
        (await pods()).some((pod) => pod.cosigner === 'alpha' && pod.isReady && pod.uid !== uid),
      );
    },
  },
  {
    what: 'all stores made anew, above what others have committed',
    mayMiss: true,
    async happens(net) {
      const others = ['--set', 'image.tag=next'];
      const backup = await inPod('alpha', ['backup', '--out', '-', ...POD_PASSPHRASE]);
      await upgrade(...others, '--set', `cosigners.paused={${COSIGNERS}}`);
      // alpha has only its backup.
      await emptyVolume('alpha');
      await kubectl('delete', 'pod', '-l', 'app.kubernetes.io/component=cosigner');
      const isPaused = async (name) => (await tryKubectl('logs', `${name}-0`)).stdout.includes('paused');
      await until('every cosigner to be paused', async () =>
        (await Promise.all(COSIGNERS.map(isPaused))).every(Boolean),
      );
      await inPod('alpha', ['backup', 'restore', '-', ...POD_PASSPHRASE], backup);
      const floor = (await net.height()) + 2;
      await net.untilHeight(floor, 2 * HEIGHT_MS_MAX);
      const recover = (name, ...flags) => inPod(name, ['recover', '--yes', ...flags]);
      await Promise.all([recover('alpha'), recover('beta', '--floor', String(floor)), recover('gamma')]);
      await upgrade(...others);
      await until('all cosigners to be ready', allReady);
    },
  },
  ...eventsFromOneFile({ program, cluster, names: COSIGNERS, upgrade }),
  ...sidecarEvents({ program, cluster, names: COSIGNERS, upgrade, ownAddress: OWN_ADDRESS }),
];

async function emptyVolume(name) {
  const claim = JSON.parse(await kubectl('get', 'pvc', `home-${name}-0`, '-o', 'json'));
  const folder = diskFolder(claim.spec.volumeName);
  for (const file of readdirSync(folder)) rmSync(join(folder, file), { recursive: true, force: true });
}

/** The volume of a cosigner is emptied. Kubernetes starts it again and again. */
async function loseVolume(name) {
  await kubectl('delete', 'pod', `${name}-0`, '--wait=false');
  await emptyVolume(name);
  const isOut = async () => {
    const pod = (await pods()).find(({ cosigner }) => cosigner === name);
    if (pod === undefined) return false;
    if (pod.isReady && pod.starts > 1) throw new Error(`${name} is ready with an emptied volume`);
    const { stdout } = await tryKubectl('logs', `${name}-0`, '--previous');
    return pod.starts > 3 && /FENCED.*members change --renew/.test(stdout);
  };
  await until(`${name} to say at its fourth start that it must be replaced`, isOut);
}

/** As docs/kubernetes.md#too-many-volumes-are-lost has it. */
async function replace(name) {
  const others = COSIGNERS.filter((each) => each !== name);
  const [first] = others;
  const change = await inPod(first, ['members', 'change', '--renew', name, '--out', '-']);
  const file = changedCopy(join(cluster, 'README.txt'), 'change.json', () => change);
  const made = join(STATE, 'tmp', 'new');
  const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
  await must(program, [
    'members',
    'admit',
    file,
    '--sha256',
    sha256,
    '--ca',
    join(cluster, 'ca'),
    '--helm',
    made,
    await newHomeKey(name),
  ]);
  await kubectl('scale', 'statefulset', name, '--replicas=0');
  await kubectl('delete', 'pvc', `home-${name}-0`);
  await kubectl('apply', '--server-side', '--force-conflicts', '-f', join(made, `${name}.yaml`));
  await kubectl('scale', 'statefulset', name, '--replicas=1');
  const id = JSON.parse(change).id.slice(0, 8);
  for (const each of others) await inPod(each, ['members', 'apply', id, '--detach', '--yes']);
}

/** What Kubernetes and Helm say about the chart itself. */
async function checkChart() {
  await helm('lint', '--strict', chart, ...values);
  const monitoring = ['--set', 'rollout.enabled=false,networkPolicy.enabled=true'];
  const text = await helm('template', 'signer', chart, ...values, ...monitoring);
  await must('kubectl', ['apply', '--dry-run=server', '--validate=strict', '--namespace', NAMESPACE, '-f', '-'], {
    input: text,
  });
  const watched = await helm('template', 'signer', chart, ...values, '--set', 'prometheusRule.enabled=true');
  if (!watched.includes(`quorumsign_ready{namespace="${NAMESPACE}", }`))
    throw new Error('expected alerts for this namespace');
  const wrong = await run('helm', ['template', 'signer', chart, ...values, '--set', 'config.treshold=2']);
  if (wrong.code === 0 || !/treshold/.test(wrong.stderr)) throw new Error('expected a wrong key to be refused');
  const spec = { hostNetwork: true, containers: [{ name: 'root', image: IMAGE }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'root', namespace: NAMESPACE }, spec };
  const refused = await run('kubectl', ['apply', '-f', '-'], { input: JSON.stringify(pod) });
  if (!/violates PodSecurity "restricted/.test(refused.stderr))
    throw new Error(`expected the namespace to refuse a pod on the node's network, found: ${refused.stderr}`);
}

/** Does something, and reads from the chain what it cost. */
async function judged(net, { what, happens, mayMiss = false }) {
  const from = (await net.height()) + 1;
  const startMs = performance.now();
  let wasBusy = false;
  const looking = setInterval(() => {
    wasBusy ||= isBusy();
  }, LOOK_MS);
  await happens(net);
  const seconds = (performance.now() - startMs) / 1000;
  const last = (await net.height()) + AFTER;
  await net.untilHeight(last + 1, AFTER * HEIGHT_MS_MAX);
  clearInterval(looking);
  const outcome = await judge(net, from, last);
  const late = [
    ...outcome.failedByOurs.map((round) => `failed round ${round} at our turn`),
    ...outcome.missed.map((height) => `missed height ${height}`),
  ];
  const isExcused = wasBusy && !mayMiss && late.length > 0;
  if (isExcused) excuseByLoad(`the votes during "${what}" (${late.join(', ')})`);
  const problems = [...faultsOf({ ...outcome, failedByOurs: [] }, net), ...(mayMiss || wasBusy ? [] : late)];
  rows.push({ what, seconds, heights: last - from + 1, missed: outcome.missed.length, gap: outcome.longestGapMs });
  if (problems.length > 0 || !isExcused) checkNone(`${what}, ${seconds.toFixed(1)} s`, problems);
}

function tell() {
  console.log('\nevent                                                         time    heights  missed  longest gap');
  for (const { what, seconds, heights, missed, gap } of rows)
    console.log(
      `${what.padEnd(60)}  ${`${seconds.toFixed(1)} s`.padEnd(7)} ${String(heights).padEnd(8)} ${String(missed).padEnd(7)} ${gap} ms`,
    );
}

/** Memory and processor time of the cosigners. */
function usage() {
  const ticks = 100;
  const found = readdirSync('/proc').flatMap((pid) => {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      if (!/quorumsign start --from/.test(command)) return [];
      const [, kib] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
      const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1].split(' ');
      const seconds = Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]) - Number(fields[19]) / ticks;
      return [
        { mib: Math.round(Number(kib) / 1024), share: (Number(fields[11]) + Number(fields[12])) / ticks / seconds },
      ];
    } catch {
      return []; // It has ended meanwhile.
    }
  });
  const memory = Math.max(...found.map(({ mib }) => mib));
  const processor = Math.max(...found.map(({ share }) => share));
  console.log(`\na cosigner used up to ${memory} MiB, and ${(1000 * processor).toFixed(0)}m of a processor`);
}

async function checkEvents(net) {
  const installMs = performance.now();
  await install(net);
  console.log(`installed, all cosigners ready after ${((performance.now() - installMs) / 1000).toFixed(1)} s`);
  await checkChart();
  pass('the chart is valid, a wrong key is refused, and its pods are restricted ones');
  await net.untilHeight(5, WARM_UP_MS_MAX);
  // The chain has begun without the sentries. A vote that they miss while they catch up is no event's fault.
  await until('votes in the blocks', () => isVoting(net), WARM_UP_MS_MAX);
  for (const event of EVENTS.filter(({ what }) => chosen.includes(what))) await judged(net, event);
  usage();
  tell();
}

const { flags, chosen } = suite({
  parts: ['no event', ...EVENTS.map(({ what }) => what)],
  flags: { 'by-hand': false },
});
const net = stopAtEnd(Net.create({ program: COMETBFT, commit: '1s', ports: await Net.freePorts() }));
try {
  const startMs = performance.now();
  await startControlPlane();
  await Promise.all(Object.keys(ZONES).map((name) => startNode(name)));
  const count = async () => (await run('kubectl', ['get', 'nodes'])).stdout.split(' Ready ').length - 1;
  await until('three nodes', async () => (await count()) === 3);
  await prepareVolumes();
  pass(`three nodes after ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
  await (flags['by-hand'] ? byHand(net) : checkEvents(net));
} catch (error) {
  // CI shows the end of a long output, so the error comes last.
  console.log(await describeFailure());
  throw error;
}
