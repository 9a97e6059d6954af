/** `cluster init`: a commented cluster.yaml, as an example or from a cluster that runs, and its JSON Schema. */

import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { Problem, refused, usageError } from '@quorumsign/base';
import { CONFIG_BYTES_MAX, configSchema, parseWritten, readTextFile } from '@quorumsign/home';
import { Document, isMap, isScalar, visit } from 'yaml';
import { z } from 'zod';
import { parseTmkmsChains } from '../../create/tmkms-chains.js';
import type { ClusterContext } from '../context.js';
import { Host } from '../machines/host.js';
import { readReport } from '../observe.js';
import { isSame } from '../plan/settings.js';
import { ignoreSecrets } from './git-ignore.js';
import {
  type ClusterFile,
  type CosignerEntry,
  clusterJsonSchema,
  clusterSchema,
  mayHaveSecret,
  type Settings,
} from './schema.js';

const SCHEMA_FILE = 'cluster.schema.json';
const HEAD = `# yaml-language-server: $schema=${SCHEMA_FILE}
# The whole cluster. This file has no secrets, and fits into Git. Paths start at its directory.
# After each edit: quorumsign cluster apply
`;
const NOTIFY_HINT = `
# To hear of trouble, save a webhook's URL in a file. docs/monitoring.md has the other services.
# notify: { slack: notify/slack }
`;
const COMMENTS: Readonly<Record<string, string>> = {
  threshold:
    'The cosigners that a signature needs: more than half.\nAnyone who can log in to that many machines has the key.',
  release: 'The archive that each machine runs. Name a newer one to upgrade.',
  offline: "The cluster's CA (ca/) and the backup keys, sealed with the offline passphrase. Keep a copy elsewhere.",
  backups: 'A backup of each cosigner is fetched to here. Only its backup key opens it.',
  cosigners:
    'address: where the other cosigners dial it. ssh: a login as root, or add "sudo: true".\nFor a new machine, change the entry to a new name, and add "replaces: OLD_NAME".\nTo take over from Horcrux, add "horcrux: ITS_HOME" to each entry, and give the chains no keyFile.',
  chains:
    'Entries as in quorumsign.yaml. A keyFile is split on this computer, and its chain stands by until\nyou resume it. For a new validator, write "key: generate" in its place.\nA new chain needs rpc, which shows a second signer, or "rpc: none".\noldSigner: where resume reads the state of the signer that has the key now.',
  relays:
    'A relay runs on the machine of a node, and keeps it voting when a cosigner loses its power.\nThe plan names its ports. Add "host: …" if the cosigners dial that machine at another host than that of ssh.\nFor a node without a relay, give its chain: nodes: [{ address: "tcp://HOST:26659" }]',
  notify:
    'Where alerts go. Save each URL in its file: a webhook of Slack, and a heartbeat that alarms when it stops.\ndocs/monitoring.md has PagerDuty, Telegram and Discord. For no alerts, write notify: {}',
  settings: 'More of quorumsign.yaml. A cosigner can have settings of its own, too.',
};

export interface InitRequest {
  readonly file: string;
  readonly version: string;
  /** How each cosigner of a running cluster is reached. Empty: the file is an example. */
  readonly from: readonly Omit<CosignerEntry, 'address'>[];
  readonly sshConfig?: string | undefined;
  /** A tmkms.toml, whose chains the example gets, and the directory in which tmkms runs. */
  readonly tmkms?: string | undefined;
  readonly tmkmsDir?: string | undefined;
}

interface Found {
  readonly entry: CosignerEntry;
  readonly settings: Settings;
  readonly threshold: number;
  readonly members: readonly string[];
}

/** @throws Problem `WOULD_OVERWRITE`, `REFUSED`, `CONFIG`, `machine` */
export async function initFile(context: ClusterContext, request: InitRequest): Promise<void> {
  const { file, version, from } = request;
  if (existsSync(file)) throw new Problem('WOULD_OVERWRITE', `${file} exists`);
  const moved = await chainsOfTmkms(request);
  const sshConfig = request.sshConfig && resolve(request.sshConfig);
  const hosts = from
    .map((way) => ({ ...way, address: '' }))
    .map((entry) => new Host(entry, context.connect(entry, { sshConfig })));
  const [first, ...more] = await Promise.all(hosts.map(read));
  const { cluster, threshold, ...rest } = first === undefined ? { ...example(), ...moved } : describe(first, more);
  const isInstalled = rest.cosigners.some(({ ssh, home }) => ssh && !home);
  const release = isInstalled ? `release/quorumsign-${version}-linux-x64.tar.gz` : undefined;
  const text = render({ cluster, threshold, release, sshConfig, offline: 'offline', backups: 'backups', ...rest });
  parseWritten(clusterSchema, text, file);
  await writeFile(join(dirname(file), SCHEMA_FILE), `${JSON.stringify(clusterJsonSchema(), undefined, 2)}\n`);
  // A key file may get any name, and be committed before the first apply.
  await ignoreSecrets(
    context,
    file,
    [],
    [
      '/offline',
      '/backups',
      '/notify',
      '/*.json',
      `!/${SCHEMA_FILE}`,
      ...(file.endsWith('.json') ? [`!/${basename(file)}`] : []),
    ],
  );
  await writeFile(file, text, { flag: 'wx' });
}

function example(): ClusterFile {
  const chainId = 'my-chain-1';
  const oldSigner = { ssh: 'root@node.example', state: '/home/node/.node/data/priv_validator_state.json' };
  const rpc = ['http://node.example:26657', 'https://rpc.example'];
  return {
    cluster: 'my-cluster',
    threshold: 2,
    cosigners: ['alpha', 'beta', 'gamma'].map((name) => ({
      name,
      address: `${name}.example:7070`,
      ssh: `root@${name}.example`,
    })),
    chains: [{ chainId, keyFile: 'priv_validator_key.json', oldSigner, rpc }],
    relays: [{ name: 'sentry', ssh: 'root@node.example' }],
    notify: { slack: 'notify/slack', heartbeat: 'notify/heartbeat' },
  };
}

/** The entries get no `rpc`, so `apply` asks for it. The cosigners dial the nodes as tmkms does. */
async function chainsOfTmkms({ tmkms: file, tmkmsDir, from }: InitRequest): Promise<Partial<ClusterFile>> {
  if (file === undefined && tmkmsDir !== undefined) throw usageError('--tmkms-dir needs --tmkms');
  if (file === undefined) return {};
  if (from.length > 0) throw usageError('--tmkms is for a new cluster. Leave out --ssh, --pod and --local');
  const source = { file, directory: dirname(file), workingDirectory: tmkmsDir };
  const listed = parseTmkmsChains(await readTextFile(file, CONFIG_BYTES_MAX), source);
  const chains = listed.map(({ chainId, key: keyFile, state, node }) => {
    if (!isAbsolute(state) && !isAbsolute(tmkmsDir ?? ''))
      throw usageError(
        `The state of ${chainId}, ${state}, is a relative path. Give --tmkms-dir DIR, the whole path of the directory in which tmkms runs`,
      );
    const oldSigner = { ssh: 'root@tmkms.example', state: resolve(tmkmsDir ?? '', state) };
    return { chainId, keyFile, oldSigner, nodes: node.map((address) => ({ address })) };
  });
  return { chains, relays: undefined };
}

async function read(host: Host): Promise<Found> {
  const { config = '', epoch } = await readReport(host);
  const shown = z.object({ threshold: z.int(), members: z.array(z.object({ name: z.string() })) });
  const { threshold, members } = await host.ask(shown, { do: 'members show' });
  const settings = parseWritten(configSchema, config, `${host.name}: quorumsign.yaml`);
  const name = settings.cosigner;
  const address = (epoch?.members ?? settings.cosigners).find((each) => each.name === name)?.address ?? '';
  return { entry: { ...host.entry, name, address }, settings, threshold, members: members.map((each) => each.name) };
}

/** Only what all machines agree on is shared. So no machine can put a setting on the others. */
function describe(first: Found, more: readonly Found[]): ClusterFile {
  const all = [first, ...more];
  const names = all.map(({ entry }) => entry.name).sort();
  const factsOf = ({ settings, threshold }: Found) => [
    settings.cluster,
    threshold,
    settings.chains.map((each) => each.chainId).sort(),
  ];
  if (!all.every(({ members }) => isSame(members.toSorted(), names)))
    throw refused(`Give each member of the cluster once. They are ${first.members.join(', ')}`);
  if (!all.every((each) => isSame(factsOf(each), factsOf(first))))
    throw refused('These cosigners differ in their cluster or their chains. See quorumsign status');
  const settings = divide(all.map((each) => sharedSettings(each.settings)));
  const chains = first.settings.chains.map(({ chainId }) => ({
    chainId,
    ...divide(
      all.flatMap((each) => each.settings.chains.filter((chain) => chain.chainId === chainId)).map(sharedEntry),
    ),
  }));
  const isHelm = all.every(({ entry }) => entry.kubectl);
  const cosigners = all.map(({ entry }, at) => {
    const own = chains.flatMap(({ chainId, rest }) => (rest[at] ? [[chainId, rest[at]] as const] : []));
    return entry.kubectl ? entry : { ...entry, settings: settings.rest[at], chains: own[0] && Object.fromEntries(own) };
  });
  return {
    cluster: first.settings.cluster,
    threshold: first.threshold,
    cosigners,
    chains: chains.map(({ chainId, common }) => ({ chainId, ...(isHelm ? {} : common) })),
    settings: isHelm ? undefined : settings.common,
  };
}

function sharedSettings(settings: Settings): object {
  const keys = settings.keys && without(settings.keys, ['passphraseCommand']);
  return { ...without(settings, ['version', 'cluster', 'cosigner', 'threshold', 'cosigners', 'chains']), keys };
}

function sharedEntry(chain: Settings['chains'][number]): object {
  const rpc = chain.rpc?.filter((each) => !mayHaveSecret(each));
  return { ...without(chain, ['floor', 'standBy', 'nextKey']), rpc: rpc?.length ? rpc : undefined };
}

function divide(all: readonly object[]): { common: object; rest: (object | undefined)[] } {
  const common = Object.entries(all[0] ?? {}).filter(([key, value]) =>
    all.every((each) => isSame(Reflect.get(each, key), value)),
  );
  const rest = all.map((each) =>
    without(
      each,
      common.map(([key]) => key),
    ),
  );
  return { common: Object.fromEntries(common), rest: rest.map((each) => (isSame(each, {}) ? undefined : each)) };
}

function without(value: object, keys: readonly string[]): object {
  return Object.fromEntries(Object.entries(value).filter(([key]) => !keys.includes(key)));
}

function render(file: ClusterFile): string {
  const document = new Document(file, { aliasDuplicateObjects: false });
  visit(document, {
    Collection(_key, node) {
      node.flow = JSON.stringify(node).length < 90;
    },
  });
  for (const { key } of isMap(document.contents) ? document.contents.items : []) {
    const comment = COMMENTS[String(key)];
    if (isScalar(key) && comment !== undefined)
      Object.assign(key, { commentBefore: comment.replace(/^/gm, ' '), spaceBefore: true });
  }
  return `${HEAD}\n${document.toString({ lineWidth: 0 })}${(file.notify ?? file.settings?.notify) ? '' : NOTIFY_HINT}`;
}
