/** The rows of `quorumsign cluster …`. */

import { argument, flag, list, text } from './fields.js';
import { command, DEFAULT_FILE, ONLY } from './row.js';

const FILE = text('file', 'the file that describes the cluster', { short: 'f', default: DEFAULT_FILE });
const PLAN = {
  file: FILE,
  only: ONLY,
  renew: list('name', 'give this emptied cosigner a new home. Nobody else may have its old disk; repeatable'),
  goBack: flag('bring back settings, secrets or a threshold that the cluster has left behind'),
  renewCertificates: flag('renew the certificates now, however long they still last'),
};

export const CLUSTER_ROWS = [
  command({ name: 'cluster', about: 'make a cluster, and run it from cluster.yaml', job: 'daily' }),
  command({
    name: 'cluster create',
    about: 'make the CA, key shares and homes of a new cluster',
    job: 'alone',
    input: {
      chainId: text('id', 'chain to sign for'),
      chains: list('file', 'instead: many chains, as a list in YAML, a tmkms.toml or a kms.yaml; repeatable'),
      tmkmsDir: text('dir', 'the working directory of tmkms, where relative paths in a tmkms.toml start'),
      cluster: text('name', 'name in every certificate and handshake; default the chain id'),
      threshold: text('t', 'cosigners needed for a signature; above half'),
      cosigner: list('name=host:port', 'once for each cosigner; the order gives the share ids 1, 2, …'),
      node: list('url', 'node to dial: tcp://, unix:// or noise://; NAME=URL for one cosigner; repeatable'),
      rpc: list('url', 'RPC endpoint of the chain, http://, https:// or tcp://; repeatable'),
      listen: list('url', 'grpc://HOST:PORT where nodes dial; NAME=URL for one cosigner; repeatable'),
      tls: text('mode', 'for --listen: one-way or mutual; without it plain text, on loopback only'),
      tlsCertificate: text('file', 'certificate shown to nodes that dial, with its intermediates'),
      tlsKey: text('file', 'the key of that certificate'),
      tlsClientCa: text('file', 'CA of the nodes, for --tls mutual'),
      http: list(
        'host:port',
        'health, metrics, status; or NAME=HOST:PORT; default 127.0.0.1:7080, and the next ports on the same host',
      ),
      key: text(
        'file',
        'priv_validator_key.json, output of gen-validator or a softsign key of tmkms; without it a new key is made',
      ),
      shards: list(
        'file',
        'instead of a key: the public part of a Horcrux shard, from keys import --public; repeatable',
      ),
      noKey: flag('no key yet: the running cosigners make it together; not with --helm'),
      state: text('file', 'priv_validator_state.json of that key, or the state file of tmkms'),
      floor: text('height', 'sign nothing up to this height'),
      neverSigned: flag('the key has never signed anything'),
      homeKey: list('name=file', 'the file that keys init has written; once for each cosigner'),
      passphraseFile: text('file', 'one passphrase for all homes, in place of --home-key'),
      plaintextShares: flag('stores the shares in the clear'),
      out: text('dir', 'where the homes are written', { default: 'cluster' }),
      helm: text('dir', 'writes values and Secrets for the Helm chart there, instead of homes'),
    },
    handler: async () => (await import('../commands/cluster-create.js')).clusterCreate,
  }),
  command({
    name: 'cluster init',
    about: 'write cluster.yaml, as an example or from a running cluster',
    input: {
      file: FILE,
      ssh: list('destination', 'log in to this machine of a running cluster; once for each'),
      sudo: flag('use sudo, because those logins are not root'),
      sshConfig: text('file', 'use this file in place of your own configuration of ssh'),
      pod: list('namespace/name', 'read this cosigner in Kubernetes; once for each'),
      local: list('dir', 'read this home on this computer; once for each'),
      tmkms: text('file', 'give the example the chains of this tmkms.toml'),
      tmkmsDir: text('dir', 'the working directory of tmkms, where relative paths in that file start'),
    },
    handler: async () => (await import('../commands/with-file/cluster.js')).clusterInit,
  }),
  command({
    name: 'cluster plan',
    about: 'show how the machines differ from cluster.yaml',
    input: PLAN,
    handler: async () => (await import('../commands/with-file/cluster.js')).clusterPlan,
  }),
  command({
    name: 'cluster apply',
    about: 'show the plan, ask, and make the machines match cluster.yaml',
    input: PLAN,
    handler: async () => (await import('../commands/with-file/cluster.js')).clusterApply,
    act: 'message',
  }),
  command({
    name: 'cluster replace-secrets',
    about: 'lock out a person who leaves: new backup keys, CA, passphrases and key shares',
    job: 'keys',
    input: { file: FILE },
    handler: async () => (await import('../commands/with-file/cluster.js')).clusterReplaceSecrets,
    act: 'message',
  }),
  command({
    name: 'cluster part',
    about: 'take one step of cluster apply on a machine with a slow login',
    job: 'steps',
    input: { request: argument('a file') },
    handler: async () => (await import('../channel/perform.js')).clusterPart,
  }),
  command({
    name: 'cluster serve',
    about: 'answer the commands that an operator runs beside cluster.yaml',
    job: 'steps',
    input: { onCall: text('name', 'the person whose ssh key has logged in, and may only look and pause') },
    handler: async () => (await import('../channel/perform.js')).clusterServe,
  }),
] as const;
