// docs/kubernetes.md#a-relay, with the files of deploy/kubernetes. The sentries outside
// the cluster are stopped, so these events come last.

import { deepEqual, doesNotMatch } from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { bridgePeers } from '../support/chain/bridge.mjs';
import { SENTRIES } from '../support/chain/net.mjs';
import { configure } from '../support/chain/settings.mjs';
import { root } from '../support/cluster.mjs';
import { edit } from './from-one-file.mjs';
import { apply, diskFolder, inPod, kubectl, must, NAMESPACE, pods, tryKubectl, until } from './kube.mjs';

const { IMAGE } = process.env;
const PODS = ['sentry-0', 'sentry-1'];

function example(name) {
  return readFileSync(join(root, 'deploy/kubernetes', name), 'utf8').replace('localhost/quorumsign:VERSION', IMAGE);
}

/** A volume with a node's home. It has no key of the validator. */
async function prepareNode(net, pod, peers) {
  const path = diskFolder(pod);
  for (const file of ['config/genesis.json', 'config/config.toml']) cpSync(join(net.home(0), file), join(path, file));
  configure(join(path, 'config/config.toml'), { 'p2p.persistent_peers': peers, 'rpc.laddr': 'tcp://0.0.0.0:26657' });
  const anyZone = { matchExpressions: [{ key: 'topology.kubernetes.io/zone', operator: 'Exists' }] };
  const spec = {
    capacity: { storage: '100Gi' },
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'local',
    claimRef: { namespace: NAMESPACE, name: `node-${pod}` },
    local: { path },
    nodeAffinity: { required: { nodeSelectorTerms: [anyZone] } },
  };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: pod }, spec }));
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

/** @param story `cluster`: the directory with Helm's values */
export function sidecarEvents({ program, cluster, names, upgrade, ownAddress }) {
  const ids = [];
  const move = async (net) => {
    const cosigners = [];
    for (const name of names) {
      const shown = await inPod(name, ['keys', 'show', '--node-identity', '-o', 'json']);
      cosigners.push({ name, id: JSON.parse(shown).secretConnectionId });
    }
    const chains = [{ chainId: net.chainId, listen: '0.0.0.0:26670', node: 'tcp://127.0.0.1:26669' }];
    writeFileSync(join(cluster, 'relay.yaml'), stringify({ threshold: 2, cosigners, chains, http: '0.0.0.0:7090' }));
    await kubectl('create', 'configmap', 'relay', `--from-file=${cluster}/relay.yaml`);
    for (const pod of PODS)
      ids.push((await must(program, ['relay', 'id', '--identity', `${cluster}/identities/${pod}`])).trim());
    await kubectl('create', 'secret', 'generic', 'relay-identities', `--from-file=${cluster}/identities`);
    const nodes = PODS.map((pod, at) => ({
      address: `tcp://${ids[at]}@${pod}.sentry.${NAMESPACE}.svc.cluster.local:26670`,
    }));
    edit(join(cluster, 'values.yaml'), ({ config }) => config.chains[0].nodes.push(...nodes));
    await upgrade('--set', `image.tag=${(await pods())[0].image.split(':').at(-1)}`);
    const peers = bridgePeers(net, ownAddress);
    for (const pod of PODS) await prepareNode(net, pod, peers);
    await must('kubectl', ['apply', '-n', NAMESPACE, '-f', '-'], { input: example('sentries.yaml') });
    for (const [at, pod] of PODS.entries()) deepEqual((await untilServed(net, pod)).id, ids[at]);
    doesNotMatch(await kubectl('logs', PODS[0], '-c', 'relay'), /no watchdog/);
    for (const at of SENTRIES) await net.end(`node${at}`);
    // The operator does not run here. Kubernetes only checks the part that would go into its pods.
    const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
    const spec = { ...parse(example('cosmos-operator.yaml')).spec.podTemplate, securityContext };
    deepEqual(spec.containers[0], { name: 'node' });
    spec.containers[0].image = 'localhost/node';
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'patched' }, spec });
    await must('kubectl', ['apply', '--dry-run=server', '--validate=strict', '-n', NAMESPACE, '-f', '-'], { input });
  };
  const deletePod = async (net) => {
    await kubectl('delete', 'pod', PODS[0]);
    deepEqual((await untilServed(net, PODS[0])).id, ids[0]);
  };
  return [
    { what: 'sidecar: the sentries move into pods with a relay', happens: move },
    { what: 'sidecar: one of these pods is deleted', happens: deletePod },
  ];
}
