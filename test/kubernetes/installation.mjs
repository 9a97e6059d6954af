// The chart's installation in the test cluster, as docs/kubernetes.md has it, and what is asked of its cosigners.

import { ok } from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { SENTRIES } from '../support/chain/net.mjs';
import { root } from '../support/cluster.mjs';
import { helm, kubectl, must, NAMESPACE, scratch, tryKubectl, until } from './kube.mjs';

const { STATE } = process.env;
/** The address of this machine that the pods can reach. */
export const OWN_ADDRESS = '10.200.0.1';
export const COSIGNERS = ['alpha', 'beta', 'gamma'];
export const ALL_PODS = ['-l', 'app.kubernetes.io/component=cosigner'];
/** The directory that `cluster create --helm` writes. */
export const cluster = scratch('cluster');
export const valuesFile = join(cluster, 'values.yaml');
/** For each command of Helm: the chart and its values. */
export const CHART = [join(root, 'deploy', 'helm', 'quorumsign'), '-f', valuesFile, '--set', 'image.pullPolicy=Never'];
export const program = join(STATE, 'program', 'bin', 'quorumsign');
export const quorumsign = (...args) => must(program, args);

/** The chain begins without the two nodes of our validator, which would end without a signer. */
export async function install(net) {
  const addresses = SENTRIES.map((at) => net.signerAddress(at, 'tcp').replace('127.0.0.1', OWN_ADDRESS));
  for (const [index, at] of SENTRIES.entries()) net.setSigner(at, addresses[index]);
  await net.start(net.nodes.filter((at) => !SENTRIES.includes(at)));
  for (const name of COSIGNERS) scratch(`${name}.pass`, randomBytes(24).toString('base64'));
  await quorumsign(
    ...['cluster', 'create', '--chain-id', net.chainId, '--threshold', '2', '--helm', cluster],
    ...COSIGNERS.flatMap((name) => ['--cosigner', `${name}=${name}:7070`]),
    ...addresses.flatMap((address) => ['--node', address]),
    ...['--key', net.keyFile, '--never-signed'],
    ...(await Promise.all(COSIGNERS.map(newHomeKey))),
  );
  await kubectl('create', 'namespace', NAMESPACE);
  await kubectl('label', 'namespace', NAMESPACE, 'pod-security.kubernetes.io/enforce=restricted');
  for (const name of COSIGNERS) {
    const passphrase = `--from-file=passphrase=${scratch(`${name}.pass`)}`;
    await kubectl('apply', '--server-side', '-f', join(cluster, `${name}.yaml`));
    await kubectl('create', 'secret', 'generic', `${name}-passphrase`, passphrase);
  }
  await helm('install', 'signer', ...CHART);
  await untilAllReady();
  await net.start(SENTRIES);
}

/** @returns the flag that encrypts this cosigner's shares */
export async function newHomeKey(name) {
  const file = scratch(`${name}.json`);
  rmSync(file, { force: true });
  await quorumsign('keys', 'init', '--passphrase-file', scratch(`${name}.pass`), '--out', file);
  return `--home-key=${name}=${file}`;
}

/** The pods keep their image, unless the flags name another. */
export async function upgrade(...flags) {
  const tag = (await pods())[0].image.split(':').at(-1);
  await helm('upgrade', 'signer', ...CHART, '--timeout', '5m', '--set', `image.tag=${tag}`, ...flags);
}

export function edit(path, change) {
  const content = parse(readFileSync(path, 'utf8'));
  change(content);
  writeFileSync(path, stringify(content, { defaultStringType: 'QUOTE_DOUBLE' }));
}

export async function pods() {
  const { items } = JSON.parse(await kubectl('get', 'pods', ...ALL_PODS, '-o', 'json'));
  return items.map(({ metadata, spec, status }) => ({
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

export const podOf = async (name) => (await pods()).find(({ cosigner }) => cosigner === name);
export const uids = async () => (await pods()).map(({ uid }) => uid).sort();
export const allReady = async () => (await pods().catch(() => [])).filter(({ isReady }) => isReady).length === 3;
export const untilAllReady = () => until('all cosigners to be ready', allReady);

/** @param {(name: string) => unknown} holds */
export function untilEach(what, holds) {
  return until(`every cosigner ${what}`, async () => (await Promise.all(COSIGNERS.map(holds))).every(Boolean));
}

/** @param {RegExp} words */
export async function hasLogged(name, words, ...flags) {
  return words.test((await tryKubectl('logs', `${name}-0`, ...flags)).stdout);
}

/** The program in a cosigner's pod. @param {string | Uint8Array} [input] */
export function inPod(name, args, input = undefined) {
  return must('kubectl', ['--namespace', NAMESPACE, 'exec', '-i', `${name}-0`, '--', 'quorumsign', ...args], input);
}

/** What a cosigner says about itself; undefined if it does not answer. */
export function status(name) {
  return inPod(name, ['status', '-o', 'json']).then(JSON.parse, () => undefined);
}

export async function leader() {
  const found = (await Promise.all(COSIGNERS.map(status))).find((each) => each?.role === 'leader');
  ok(found, 'expected a leader');
  return await podOf(found.cosigner);
}

/** What to look at after a failure. */
export async function describeFailure() {
  for (const args of [
    ['get', 'pods,pvc,jobs', '-o', 'wide'],
    ['get', 'events', '--sort-by=.lastTimestamp'],
    ...[...COSIGNERS.map((name) => `${name}-0`), 'job/signer-rollout'].map((name) => ['logs', name, '--tail=15']),
  ]) {
    const { stdout, stderr } = await tryKubectl(...args);
    console.log(`--- kubectl ${args.join(' ')}\n${`${stdout}${stderr}`.split('\n').slice(-30).join('\n')}`);
  }
}
