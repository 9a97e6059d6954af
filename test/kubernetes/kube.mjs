// The cluster as an operator sees it, with kubectl and Helm. Runs inside the machine.

import { spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { untilWithin } from '../support/until.mjs';

const { STATE, PROGRAMS } = process.env;
const machine = fileURLToPath(new URL('machine', import.meta.url));
const WAIT_MS_MAX = 240_000;
export const NAMESPACE = 'signer';
export const ZONES = { a: 11, b: 12, c: 13 };
/** Volumes in each zone: one in use, and one for a cosigner that gets a new one. */
const DISKS = 2;

/**
 * Runs a command to its end.
 *
 * @returns {Promise<{ code: number, stdout: string, stderr: string }>}
 */
export function run(program, args, { input = '' } = {}) {
  const env = {
    ...process.env,
    PATH: `${PROGRAMS}/bin:${process.env.PATH}`,
    KUBECONFIG: join(STATE, 'keys', 'admin.kubeconfig'),
  };
  const child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'])
    child[name].setEncoding('utf8').on('data', (text) => {
      output[name] += text;
    });
  child.stdin.on('error', () => {}).end(input);
  return new Promise((resolve) => child.once('close', (code) => resolve({ code: code ?? 1, ...output })));
}

export async function must(program, args, options) {
  const { code, stdout, stderr } = await run(program, args, options);
  if (code !== 0) throw new Error(`${program} ${args.join(' ')} ended with ${code}: ${stderr || stdout}`);
  return stdout;
}

export const kubectl = (...args) => must('kubectl', ['--namespace', NAMESPACE, ...args]);
export const tryKubectl = (...args) => run('kubectl', ['--namespace', NAMESPACE, ...args]);
/** The program in a cosigner's pod. @param {string | Uint8Array} [input] */
export const inPod = (name, args, input = undefined) =>
  must('kubectl', ['--namespace', NAMESPACE, 'exec', '-i', `${name}-0`, '--', 'quorumsign', ...args], { input });
export const helm = (...args) => must('helm', ['--namespace', NAMESPACE, ...args]);
export const apply = (text) => must('kubectl', ['apply', '--server-side', '-f', '-'], { input: text });

export async function startControlPlane() {
  await must(join(machine, 'control-plane.sh'), []);
}

/** Switches a node on. It keeps its disks. */
export async function startNode(name) {
  await must(join(machine, 'node.sh'), [name, String(ZONES[name])]);
}

/** Ends everything on a node at once. */
export function cutPower(name) {
  const pid = Number(readFileSync(join(STATE, 'nodes', name, 'pid'), 'utf8'));
  // 0 and 1 would mean this process's own group and the whole machine.
  if (!(pid > 1)) throw new Error(`expected the first process of node ${name}, found ${pid}`);
  process.kill(pid, 'SIGKILL');
}

/** The folder behind a volume. */
export function diskFolder(volume) {
  return join(STATE, 'disks', volume);
}

/** Volumes in each zone, and their storage class. */
export async function prepareVolumes() {
  const volumes = Object.keys(ZONES).flatMap((zone) =>
    Array.from({ length: DISKS }, (_, at) => {
      const name = `disk-${zone}-${at + 1}`;
      mkdirSync(diskFolder(name), { recursive: true });
      return `apiVersion: v1
kind: PersistentVolume
metadata: { name: ${name} }
spec:
  capacity: { storage: 1Gi }
  accessModes: [ReadWriteOncePod]
  storageClassName: local
  persistentVolumeReclaimPolicy: Retain
  local: { path: '${diskFolder(name)}' }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [${zone}] }] }] } }
`;
    }),
  );
  const storage = `apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: 'true' } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
`;
  await apply([storage, ...volumes].join('---\n'));
}

export async function pods() {
  const { items } = JSON.parse(
    await kubectl('get', 'pods', '-l', 'app.kubernetes.io/component=cosigner', '-o', 'json'),
  );
  return items.map(({ metadata, spec, status }) => ({
    name: metadata.name,
    uid: metadata.uid,
    cosigner: metadata.labels['quorumsign/cosigner'],
    node: spec.nodeName,
    image: spec.containers[0].image,
    starts: (status.containerStatuses?.[0]?.restartCount ?? 0) + 1,
    isReady:
      metadata.deletionTimestamp === undefined &&
      (status.conditions ?? []).some((each) => each.type === 'Ready' && each.status === 'True'),
  }));
}

export async function allReady(count = 3) {
  return (await pods().catch(() => [])).filter(({ isReady }) => isReady).length === count;
}

/** What a cosigner says about itself; undefined if it does not answer. */
export async function status(cosigner) {
  const { code, stdout } = await tryKubectl('exec', `${cosigner}-0`, '--', 'quorumsign', 'status', '-o', 'json');
  return code === 0 ? JSON.parse(stdout) : undefined;
}

export async function leader() {
  const all = await Promise.all((await pods()).map(({ cosigner }) => status(cosigner)));
  const found = all.find((each) => each?.role === 'leader')?.cosigner;
  if (found === undefined) throw new Error('expected a leader');
  return (await pods()).find(({ cosigner }) => cosigner === found);
}

export const until = untilWithin(WAIT_MS_MAX, 250);

/** What to look at after a failure. */
export async function describeFailure() {
  const texts = [];
  for (const args of [
    ['get', 'pods,pvc,jobs', '-o', 'wide'],
    ['get', 'events', '--sort-by=.lastTimestamp'],
    ...(await pods().catch(() => [])).map(({ name }) => ['logs', name, '--tail=15']),
    ['logs', 'job/signer-rollout', '--tail=15'],
  ]) {
    const { stdout, stderr } = await tryKubectl(...args);
    texts.push(`--- kubectl ${args.join(' ')}\n${`${stdout}${stderr}`.split('\n').slice(-30).join('\n')}`);
  }
  return texts.join('\n');
}

/** A copy of a file under another name, to be changed. */
export function changedCopy(file, name, change) {
  const copy = join(STATE, 'tmp', name);
  copyFileSync(file, copy);
  writeFileSync(copy, change(readFileSync(file, 'utf8')));
  return copy;
}
