// docs/kubernetes.md#a-relay, with the files of deploy/kubernetes. The sentries outside
// the cluster are stopped, so these events come last.

import { deepEqual, doesNotMatch } from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { bridgePeers } from '../support/chain/bridge.mjs';
import { SENTRIES } from '../support/chain/net.mjs';
import { configure } from '../support/chain/settings.mjs';
import { root } from '../support/cluster.mjs';
import { COSIGNERS, cluster, edit, inPod, OWN_ADDRESS, quorumsign, upgrade, valuesFile } from './installation.mjs';
import { addVolume, apply, diskFolder, kubectl, NAMESPACE, scratch, tryKubectl, until, validate } from './kube.mjs';

const { IMAGE } = process.env;
const PODS = ['sentry-0', 'sentry-1'];
const ids = [];

export const SIDECAR_EVENTS = [
  { what: 'sidecar: the sentries move into pods with a relay', happens: move },
  { what: 'sidecar: one of these pods is deleted', happens: deletePod },
];

function example(name) {
  return readFileSync(join(root, 'deploy/kubernetes', name), 'utf8').replace('localhost/quorumsign:VERSION', IMAGE);
}

/** A volume with a node's home. It has no key of the validator. */
async function prepareNode(net, pod, peers) {
  const path = diskFolder(pod);
  for (const file of ['config/genesis.json', 'config/config.toml']) cpSync(join(net.home(0), file), join(path, file));
  configure(join(path, 'config/config.toml'), { 'p2p.persistent_peers': peers, 'rpc.laddr': 'tcp://0.0.0.0:26657' });
  const claimRef = { namespace: NAMESPACE, name: `node-${pod}` };
  await addVolume(pod, { capacity: { storage: '100Gi' }, accessModes: ['ReadWriteOnce'], claimRef });
}

/** Until its node has caught up, and gets signatures from the relay. @returns the relay's status */
async function untilServed(net, pod) {
  let address = '';
  const ask = async (port) =>
    JSON.parse(await (await fetch(`http://${address}:${port}/status`, { signal: AbortSignal.timeout(5000) })).text());
  const isServed = async () => {
    address ||= await kubectl('get', 'pod', pod, '-o', 'jsonpath={.status.podIP}');
    const [{ requests, cosigners }] = (await ask(7090)).chains;
    if (requests.signed < 4 || !cosigners.every(({ connected }) => connected)) return false;
    return (await net.height()) <= Number((await ask(26657)).result.sync_info.latest_block_height);
  };
  await until(`votes of ${pod}`, () => isServed().catch(() => false)).catch(async (error) => {
    console.log((await tryKubectl('logs', pod, '--all-containers', '--tail=15')).stdout);
    throw error;
  });
  return await ask(7090);
}

async function move(net) {
  const cosigners = [];
  for (const name of COSIGNERS) {
    const shown = await inPod(name, ['keys', 'show', '--node-identity', '-o', 'json']);
    cosigners.push({ name, id: JSON.parse(shown).secretConnectionId });
  }
  const chains = [{ chainId: net.chainId, listen: '0.0.0.0:26670', node: 'tcp://127.0.0.1:26669' }];
  const settings = scratch('relay.yaml', stringify({ threshold: 2, cosigners, chains, http: '0.0.0.0:7090' }));
  await kubectl('create', 'configmap', 'relay', `--from-file=${settings}`);
  for (const pod of PODS)
    ids.push((await quorumsign('relay', 'id', '--identity', `${cluster}/identities/${pod}`)).trim());
  await kubectl('create', 'secret', 'generic', 'relay-identities', `--from-file=${cluster}/identities`);
  const nodes = PODS.map((pod, at) => ({
    address: `tcp://${ids[at]}@${pod}.sentry.${NAMESPACE}.svc.cluster.local:26670`,
  }));
  edit(valuesFile, ({ config }) => config.chains[0].nodes.push(...nodes));
  await upgrade();
  const peers = bridgePeers(net, OWN_ADDRESS);
  for (const pod of PODS) await prepareNode(net, pod, peers);
  await apply(example('sentries.yaml'));
  for (const [at, pod] of PODS.entries()) deepEqual((await untilServed(net, pod)).id, ids[at]);
  doesNotMatch(await kubectl('logs', PODS[0], '-c', 'relay'), /no watchdog/);
  for (const at of SENTRIES) await net.end(`node${at}`);
  // The operator does not run here. Kubernetes only checks the part that would go into its pods.
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  const spec = { ...parse(example('cosmos-operator.yaml')).spec.podTemplate, securityContext };
  deepEqual(spec.containers[0], { name: 'node' });
  // The operator fills in that container. This one has only what the namespace demands.
  const restricted = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
  Object.assign(spec.containers[0], { image: 'localhost/node', securityContext: restricted });
  await validate(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'patched' }, spec }));
}

async function deletePod(net) {
  await kubectl('delete', 'pod', PODS[0]);
  deepEqual((await untilServed(net, PODS[0])).id, ids[0]);
}
