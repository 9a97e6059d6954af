// The Kubernetes cluster: its nodes and volumes, kubectl and Helm. Runs inside the machine.

import { ok } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { untilWithin } from '../support/until.mjs';

const { STATE, PROGRAMS, PATH } = process.env;
const env = { ...process.env, PATH: `${PROGRAMS}/bin:${PATH}`, KUBECONFIG: join(STATE, 'keys', 'admin.kubeconfig') };
export const NAMESPACE = 'signer';
/** Each has one node of its name, whose address ends with this number. */
const ZONES = { a: 11, b: 12, c: 13 };

export const until = untilWithin(240_000, 250);

/** Runs a command to its end. @returns {Promise<{ code: number, stdout: string, stderr: string }>} */
export function run(program, args, input = '') {
  const { promise, resolve } = Promise.withResolvers();
  const child = execFile(program, args, { env, maxBuffer: Number.POSITIVE_INFINITY }, (_error, stdout, stderr) =>
    resolve({ code: child.exitCode ?? 1, stdout, stderr }),
  );
  child.stdin.on('error', () => {}).end(input);
  return promise;
}

export async function must(program, args, input = undefined) {
  const { code, stdout, stderr } = await run(program, args, input);
  ok(code === 0, `${program} ${args.join(' ')} ended with ${code}: ${stderr || stdout}`);
  return stdout;
}

export const kubectl = (...args) => must('kubectl', ['--namespace', NAMESPACE, ...args]);
export const tryKubectl = (...args) => run('kubectl', ['--namespace', NAMESPACE, ...args]);
export const helm = (...args) => must('helm', ['--namespace', NAMESPACE, ...args]);
export const apply = (text, ...flags) =>
  must('kubectl', ['apply', '--namespace', NAMESPACE, ...flags, '-f', '-'], text);
export const validate = (text) => apply(text, '--dry-run=server', '--validate=strict');

/** The path of a temporary file. It is written if there is a text. */
export function scratch(name, text = undefined) {
  const path = join(STATE, 'tmp', name);
  if (text !== undefined) writeFileSync(path, text, { mode: 0o600 });
  return path;
}

export async function startKubernetes() {
  await must(join(import.meta.dirname, 'machine', 'control-plane.sh'), []);
  await Promise.all(Object.keys(ZONES).map(startNode));
  await until('three nodes', async () => (await tryKubectl('get', 'nodes')).stdout.match(/ Ready /g)?.length === 3);
  await apply(`apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: 'true' } }
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer`);
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOncePod'] };
  // Each zone has a second volume, for a cosigner that gets a new one.
  for (const zone of Object.keys(ZONES)) for (const at of [1, 2]) await addVolume(`disk-${zone}-${at}`, spec, [zone]);
}

/** Switches a node on. It keeps its disks. */
export async function startNode(name) {
  await must(join(import.meta.dirname, 'machine', 'node.sh'), [name, String(ZONES[name])]);
}

/** Ends everything on a node at once. */
export function cutPower(name) {
  const pid = Number(readFileSync(join(STATE, 'nodes', name, 'pid'), 'utf8'));
  // 0 and 1 would mean this process's own group and the whole machine.
  ok(pid > 1, `expected the first process of node ${name}, found ${pid}`);
  process.kill(pid, 'SIGKILL');
}

/** The folder behind a volume. */
export function diskFolder(volume) {
  return join(STATE, 'disks', volume);
}

export async function addVolume(name, more, zones = Object.keys(ZONES)) {
  mkdirSync(diskFolder(name), { recursive: true });
  const inZones = { matchExpressions: [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: zones }] };
  const nodeAffinity = { required: { nodeSelectorTerms: [inZones] } };
  const spec = { storageClassName: 'local', local: { path: diskFolder(name) }, nodeAffinity, ...more };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec }));
}
