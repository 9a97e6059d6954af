/** Reads cluster.yaml, and what lies beside it. Paths start at the file's directory. */

import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { refused } from '@quorumsign/base';
import { tokenDigest } from '@quorumsign/daemon/apply';
import {
  addressOfKeyFile,
  CONFIG_BYTES_MAX,
  type HomeContext,
  listBackups,
  parseWritten,
  readIfWhole,
  readReceivers,
  readTextFile,
  withReceiverFiles,
} from '@quorumsign/home';
import { findOfflineKeys } from '../offline/find.js';
import { clusterSchema, type Wanted } from './schema.js';

const HOME = /^~(?=\/|$)/;

/** No key is read. @throws Problem `FILE`, `CONFIG`, `REFUSED` */
export async function loadFile(path: string): Promise<Wanted> {
  const file = parseWritten(clusterSchema, await readTextFile(path, CONFIG_BYTES_MAX), path);
  const at = (name: string): string => {
    if (HOME.test(name)) return join(homedir(), name.slice(1));
    if (/^~[^/]+\//.test(name))
      throw refused(`${path}: only your own home directory can be named with ~. Give the whole path of ${name}`);
    return isAbsolute(name) ? name : join(dirname(path), name);
  };
  const beside = (name: string | undefined): string | undefined => name && at(name);
  return {
    ...file,
    release: beside(file.release),
    sshConfig: beside(file.sshConfig),
    backups: at(file.backups ?? 'backups'),
    offline: at(file.offline ?? 'offline'),
    cosigners: file.cosigners.map((entry) => ({
      ...entry,
      release: beside(entry.release),
      // ssh runs a command in the home directory of its login.
      home: entry.local ? beside(entry.home) : entry.home?.replace(HOME, '.'),
    })),
    chains: file.chains.map((chain) => ({ ...chain, keyFile: beside(chain.keyFile) })),
    notify: withReceiverFiles(file.notify, (entry) => at(entry.file)),
    relays: file.relays?.map((entry) => ({ ...entry, release: beside(entry.release) })),
    // Named after the cluster, so that an older copy of the file in this directory finds it too.
    pin: await readPin(at(`${encodeURIComponent(file.cluster)}.ca.pem`)),
    caKey: undefined,
    unusable: [],
    addresses: new Map(),
    backupKeys: [],
    fetched: [],
  };
}

/** Finds out whose keys the key files are. @throws Problem `key` */
export async function withAddresses(context: HomeContext, wanted: Wanted): Promise<Wanted> {
  const addresses = new Map<string, string>();
  for (const { chainId, keyFile } of wanted.chains) {
    if (keyFile === undefined || !existsSync(keyFile)) continue;
    addresses.set(chainId, await addressOfKeyFile(context, keyFile));
  }
  return { ...wanted, addresses };
}

/** Finds out what the files of `notify` hold. */
export async function withTokens(wanted: Wanted): Promise<Wanted> {
  const tokens = (await readReceivers('.', wanted.notify)).map((each) =>
    'problem' in each ? each : { service: each.service, digest: tokenDigest(each.secret) },
  );
  return { ...wanted, tokens };
}

/** A command reads only what it needs, so that no other file, and no disk that hangs, can stop it. */
export interface LocalReads {
  readonly offline: boolean;
  readonly backups: boolean;
}

/** Looks again at the files that `apply` writes on this computer. @throws Problem `FILE` */
export async function withLocalFiles(wanted: Wanted, reads: LocalReads): Promise<Wanted> {
  const fetched: Wanted['fetched'][number][] = [];
  for (const backup of reads.backups && existsSync(wanted.backups) ? await listBackups(wanted.backups) : [])
    if ((await readIfWhole(backup)) !== undefined) fetched.push(backup);
  const keys = reads.offline && (await findOfflineKeys(wanted.offline));
  return { ...wanted, ...keys, pin: await readPin(wanted.pin.file), fetched };
}

async function readPin(file: string): Promise<Wanted['pin']> {
  return { file, ca: existsSync(file) ? await readTextFile(file, CONFIG_BYTES_MAX) : undefined };
}
