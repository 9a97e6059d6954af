/** The shape of cluster.yaml. Chain entries and settings are those of quorumsign.yaml. */

import { posix } from 'node:path';
import {
  asHttp,
  CHAINS_MAX,
  COSIGNERS_MAX,
  chainIdText,
  configSchema,
  cosignerName,
  peerAddress,
  type RpcConfig,
  type Service,
  type Settings,
  type StoredBackup,
  thresholdProblem,
  typedNameProblem,
} from '@quorumsign/home';
import type { HorcruxHome } from '@quorumsign/home/horcrux';
import { z } from 'zod';
import { entryProblems } from '../relays/plan/entry.js';
import { relay } from '../relays/schema.js';
import { ARCHIVE, argument, destination, release, sudo } from './login.js';

const { shape } = configSchema;

const settings = configSchema
  .omit({ version: true, cluster: true, cosigner: true, threshold: true, cosigners: true, chains: true })
  .partial();

/** A list answers for its own faults, which a plain union would hide behind one message. */
const endpoints = shape.chains.element.shape.rpc.unwrap();
const rpcOrNone = z.union([endpoints, z.literal('none')], {
  error: ({ input, errors }) =>
    Array.isArray(input) ? errors[0]?.[0]?.message : 'give a list of URLs, such as ["http://10.0.1.9:26657"], or none',
});

/** Whether a chain may be signed is for `resume` and `pause` to say, so the file has no floor. */
const chain = shape.chains.element.omit({ floor: true, standBy: true, nextKey: true }).extend({
  rpc: rpcOrNone.optional().describe('A list of RPC endpoints, or none. A new chain needs one of the two'),
});

/** The login, or sudo, decides where another path would start. */
const wholePath = argument.regex(/^\//, 'give the whole path on that machine, which begins with /');

/** Where a chain's key comes from. No cosigner gets this. */
const origin = {
  keyFile: argument.optional().describe('An existing key, which is split on this computer'),
  oldSigner: z
    .strictObject({ ssh: destination.describe('Its login'), sudo, state: wholePath.describe('Its state file') })
    .optional()
    .describe('The machine of the node with the key file, or of tmkms. resume reads the state there'),
};

const cosigner = z.strictObject({
  name: cosignerName.describe('A name that no former member has had'),
  address: peerAddress.describe('Where the other cosigners dial this one'),
  ssh: destination.optional().describe('The login to its machine, such as root@10.0.1.5'),
  kubectl: z
    .strictObject({ namespace: argument, context: argument.optional() })
    .optional()
    .describe('In place of ssh: the namespace and context of its pod'),
  local: z.literal(true).optional().describe('In place of ssh: it is on this computer'),
  sudo,
  home: argument
    .optional()
    .describe('An existing home that you start yourself. Log in as its owner, with the command in the PATH'),
  horcrux: wholePath.optional().describe('The home of Horcrux on its machine. Its shards become the key shares'),
  replaces: cosignerName.optional().describe('The member that leaves for this one'),
  release: release.optional().describe('Its own archive'),
  settings: settings.optional().describe('Its own settings'),
  chains: z
    .record(chainIdText, chain.omit({ chainId: true }).partial())
    .optional()
    .describe('Its own parts of entries: { ID: { nodes: […] } }'),
});

const person = z.strictObject({
  name: z
    .string()
    .regex(/^\w[\w.-]{0,63}$/, 'give a name of letters, digits, dots and dashes')
    .describe('The name in the history'),
  key: z
    .string()
    .regex(
      /^\s*(?:ssh|ecdsa|sk)-[\w.@-]+[ \t]+AAAA[\w+/]{40,}=*(?:[ \t].*)?\s*$/,
      'give the one line of a public ssh key, which begins like ssh-ed25519 AAAA',
    )
    .describe('The public ssh key'),
});

const fields = z.strictObject({
  cluster: shape.cluster,
  threshold: shape.threshold,
  release: release.optional().describe('The archive for each machine. A SHA256SUMS beside it is checked'),
  sshConfig: argument.optional().describe('A file in place of your own configuration of ssh'),
  offline: argument.optional().describe('The directory with the CA and the backup keys; default offline'),
  backups: argument.optional().describe('The directory for the fetched backups; default backups'),
  cosigners: z
    .array(cosigner)
    .min(2, 'give at least 2 cosigners')
    .max(COSIGNERS_MAX, `a cluster has at most ${COSIGNERS_MAX} cosigners`),
  chains: z.array(chain.extend(origin)).min(1, 'give at least one chain').max(CHAINS_MAX),
  settings: settings.optional(),
  notify: shape.notify.describe('Where incidents are sent. Its files are on this computer, and apply copies them'),
  relays: z.array(relay).optional().describe("Each runs on a node's machine"),
  onCall: z.array(person).max(100).optional().describe('The ssh keys that may only look and pause'),
  remove: z
    .strictObject({
      cosigners: z.array(cosignerName).optional(),
      chains: z.array(chainIdText).optional(),
      relays: z.array(cosignerName).optional(),
    })
    .optional()
    .describe('The cosigners, chains and relays that are to go. Leaving one out of the file removes nothing'),
});

export const clusterSchema = fields.superRefine((file, context) => {
  const add = (path: PropertyKey[], message: string | undefined): void => {
    if (message !== undefined) context.addIssue({ code: 'custom', path, message });
  };
  add(['threshold'], thresholdProblem(file.threshold, file.cosigners.length));
  if (file.notify && file.settings?.notify) add(['settings', 'notify'], 'the file has notify twice. Take this one out');
  const bodies = file.onCall?.map(({ key }) => key.trim().split(/\s+/)[1]) ?? [];
  if (new Set(bodies).size < bodies.length) add(['onCall'], 'two entries have the same key');
  const ids = file.chains.map(({ chainId }) => chainId);
  const leaving = leavers(file);
  const seen = new Set<string>();
  for (const [at, entry] of file.cosigners.entries()) {
    const { name, address, ssh, kubectl, local, home, chains = {} } = entry;
    const path = ['cosigners', at];
    if ([ssh, kubectl, local].filter(Boolean).length !== 1) add(path, 'give one of ssh, kubectl and local');
    if (kubectl && entry.horcrux) add(path, 'a pod cannot read the files of Horcrux. Move to machines with ssh first');
    if (leaving.includes(name)) add(path, `${name} is also replaced or removed. Take one of the two out`);
    const machine = JSON.stringify([ssh, kubectl && name, home]);
    for (const [what, value] of Object.entries({ name, address, machine })) {
      if (seen.has(`${what} ${value}`)) add(path, `another entry has the same ${what}`);
      seen.add(`${what} ${value}`);
    }
    for (const [id, { rpc }] of Object.entries(chains))
      add([...path, 'chains', id], ids.includes(id) ? secretProblem(rpc) : 'the file has no such chain');
  }
  for (const [at, { chainId, key, keyFile, keyOf, rpc, oldSigner }] of file.chains.entries()) {
    const path = ['chains', at];
    add(path, typedNameProblem(chainId) ?? secretProblem(rpc));
    if (ids.indexOf(chainId) < at || file.remove?.chains?.includes(chainId)) add(path, `the file has ${chainId} twice`);
    // A state names no chain, so the floor of a copied entry could be too low.
    const state = oldSigner && `state ${oldSigner.ssh.replace(/.*@/, '')} ${posix.normalize(oldSigner.state)}`;
    if (state && seen.has(state))
      add([...path, 'oldSigner'], 'another chain has the same state file. Give each its own');
    if (state) seen.add(state);
    if (keyFile !== undefined && (key ?? keyOf) !== undefined) add(path, 'give only one of keyFile, key and keyOf');
  }
  const entries = [...file.chains, ...file.cosigners.flatMap(({ chains = {} }) => Object.values(chains))];
  const rest = {
    chainIds: ids,
    names: [...file.cosigners.map(({ name }) => name), ...leaving],
    removed: file.remove?.relays ?? [],
    nodes: entries.flatMap(({ nodes = [] }) => nodes.flatMap((node) => (node.kind === 'dial' ? node.address : []))),
  };
  for (const [path, message] of entryProblems(file.relays ?? [], rest)) add(['relays', ...path], message);
});

export type ClusterFile = z.input<typeof fields>;
export type CosignerEntry = ClusterFile['cosigners'][number];
export type { Settings };
export type Endpoint = string | RpcConfig;

/** A private key in `offline`. */
export interface OfflineFile {
  readonly file: string;
  readonly isSealed: boolean;
}

/** What is public of a shard. A damaged file may lack a part. */
export interface FoundShard {
  readonly chainId: string;
  readonly identifier: number | undefined;
  readonly address: string | undefined;
}

/** The Horcrux on a cosigner's machine. It has either a `home` or a `problem`. */
export interface FoundHorcrux {
  readonly home?: HorcruxHome;
  readonly problem?: string;
  readonly shards: readonly FoundShard[];
}

/** The file with absolute paths, and what lies beside it on this computer. */
export interface Wanted extends ClusterFile {
  readonly offline: string;
  readonly backups: string;
  /** The CA's certificate, beside the file. It says that this cluster was made, and which one it is. */
  readonly pin: { readonly file: string; readonly ca: string | undefined };
  readonly caKey: OfflineFile | undefined;
  /** The certificate beside that key. */
  readonly offlineCa?: string | undefined;
  /** By chain: the validator's address, if its key file is there. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The backup keys in `offline`. A sealed one that was renamed does not show its public key. */
  readonly backupKeys: readonly (OfflineFile & { readonly name: string; readonly recipient: string | undefined })[];
  /** What is wrong with the files in `offline` that are named like a key, and are none. */
  readonly unusable: readonly string[];
  /** Other files in `offline` that have a private key of age in the clear, such as copies. */
  readonly clearCopies?: readonly string[];
  /** The whole backups in `backups`. */
  readonly fetched: readonly Pick<StoredBackup, 'cosigner' | 'content' | 'file' | 'epoch' | 'otherEpochs'>[];
  /** What the files of `notify` hold. */
  readonly tokens?: readonly ({ readonly service: Service } & ({ digest: string } | { problem: string }))[];
  /** The cosigners whose key shares are in the clear. */
  readonly hasClearShares?: readonly string[];
  /** By cosigner: what its machine has shown of Horcrux in this run. */
  readonly horcrux?: ReadonlyMap<string, FoundHorcrux>;
  /** By relay: the id that its machine has named in this run. */
  readonly relayIds?: ReadonlyMap<string, string>;
}

/** As much of `Wanted` as the settings of a cosigner follow from. `cluster create` has only the file. */
export type Described = ClusterFile & Partial<Pick<Wanted, 'backupKeys' | 'hasClearShares' | 'relayIds'>>;

export function clusterJsonSchema(): object {
  return z.toJSONSchema(fields, { io: 'input', unrepresentable: 'any', target: 'draft-7' });
}

export function offlineKeys({ caKey, backupKeys }: Wanted): OfflineFile[] {
  return [...(caKey ? [caKey] : []), ...backupKeys];
}

export function leavers(
  file: Pick<ClusterFile, 'remove'> & { cosigners: Pick<CosignerEntry, 'replaces'>[] },
): string[] {
  return [...(file.remove?.cosigners ?? []), ...file.cosigners.flatMap(({ replaces }) => replaces ?? [])];
}

/** Who installs, starts and stops this cosigner. */
export function serviceOf({ kubectl, home }: Pick<CosignerEntry, 'kubectl' | 'home'>): 'systemd' | 'helm' | 'operator' {
  if (kubectl !== undefined) return 'helm';
  return home === undefined ? 'systemd' : 'operator';
}

export interface Release {
  readonly archive: string;
  readonly name: string;
  readonly version: string;
}

export function releaseOf(
  file: Pick<ClusterFile, 'release'>,
  entry: Pick<CosignerEntry, 'release' | 'kubectl' | 'home'>,
): Release | undefined {
  const archive = entry.release ?? file.release ?? '';
  const [, name, version] = ARCHIVE.exec(archive) ?? [];
  return name && version && serviceOf(entry) === 'systemd' ? { archive, name, version } : undefined;
}

/** The file refuses such an endpoint. */
export function hasSecret(endpoint: Endpoint): boolean {
  const urls = typeof endpoint === 'string' ? [endpoint] : [endpoint.url, endpoint.proxy ?? ''];
  return urls.some((url) => URL.canParse(url) && new URL(url).password + new URL(url).search !== '');
}

/** Providers put tokens into the path and the user too. `init` leaves such an endpoint on its machine, and `apply` keeps it. */
export function mayHaveSecret(endpoint: Endpoint): boolean {
  const { url, passwordFile }: RpcConfig = typeof endpoint === 'string' ? { url: endpoint } : endpoint;
  const { pathname, username } = new URL(asHttp(url));
  return hasSecret(endpoint) || pathname !== '/' || (username !== '' && passwordFile === undefined);
}

function secretProblem(rpc: readonly RpcConfig[] | 'none' = []): string | undefined {
  if (!Array.isArray(rpc) || !rpc.some(hasSecret)) return undefined;
  return 'an RPC URL has a password or a query, and this file holds no secrets. Use passwordFile or headersFile';
}

export function passphraseCommandFor(
  { settings }: Pick<Wanted, 'settings'>,
  entry: CosignerEntry,
): string[] | undefined {
  return entry.settings?.keys?.passphraseCommand ?? settings?.keys?.passphraseCommand;
}

/** The oldest one that this command works with. */
export const OLDEST_RELEASE: string = '0.4.0';

/** Each is a version, or the name of a release. False if one has no version. */
export function isOlder(one: string, other: string): boolean {
  const [a, b] = [one, other].map((text) => /\d+\.\d+\.\d+/.exec(text)?.[0]);
  return a !== undefined && b !== undefined && a.localeCompare(b, 'en', { numeric: true }) < 0;
}
