/** The rows of `quorumsign cluster …`. */

import { argument, flag, list, text } from './fields.js';
import { command, DEFAULT_FILE, ONLY } from './row.js';

const FILE = text('file', 'the file of the cluster', { short: 'f', default: DEFAULT_FILE });
const PLAN = {
  file: FILE,
  only: ONLY,
  renew: list('name', 'this member is empty, and nobody else can have its old disk; repeatable'),
  renewCertificates: flag('also those that last for more than 60 days'),
};

export const CLUSTER_ROWS = [
  command({ name: 'cluster', about: 'make a cluster, and run it from one file' }),
  command({
    name: 'cluster create',
    about: 'CA, certificates, key shares and homes for a new cluster',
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
      tlsKey: text('file', 'its key'),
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
      floor: text('height', 'nothing at or below is ever signed'),
      neverSigned: flag('the key has never signed anything'),
      homeKey: list('name=file', 'from keys init; once for each cosigner'),
      passphraseFile: text('file', 'instead: one passphrase for all'),
      plaintextShares: flag('stores the shares in the clear'),
      out: text('dir', 'where the homes are written', { default: 'cluster' }),
      helm: text('dir', 'writes values and Secrets for the Helm chart there, instead of homes'),
    },
    handler: async () => (await import('../commands/cluster-create.js')).clusterCreate,
  }),
  command({
    name: 'cluster init',
    about: 'write a cluster.yaml: an example, or that of a running cluster',
    input: {
      file: FILE,
      ssh: list('destination', 'a machine of a running cluster; once for each'),
      sudo: flag('those logins are not root'),
      sshConfig: text('file', 'in place of your own configuration of ssh'),
      pod: list('namespace/name', 'instead: a cosigner in Kubernetes; once for each'),
      local: list('dir', 'instead: a home on this computer; once for each'),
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
    about: 'show the plan, ask, and make the machines as cluster.yaml says',
    input: PLAN,
    handler: async () => (await import('../commands/with-file/cluster.js')).clusterApply,
  }),
  command({
    name: 'cluster part',
    about: 'one step of cluster apply on a machine; not for use by hand',
    input: { request: argument('a file') },
    handler: async () => (await import('../channel/perform.js')).clusterPart,
  }),
  command({
    name: 'cluster serve',
    about: 'answers the requests of a command with --file; not for use by hand',
    handler: async () => (await import('../channel/perform.js')).clusterServe,
  }),
] as const;
