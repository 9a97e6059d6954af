/**
 * Which files of a home belong into a backup. The same rule decides what a restore writes. So an
 * archive can bring no store, and no path that leaves the home.
 */

import { isAbsolute, relative, resolve } from 'node:path';
import { receiverEntries } from '../config/notify-entry.js';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { type CopiedShare, isShareCopyPath, type ShareCopy } from '../keystore/share-copy.js';
import type { EpochName } from '../keystore/share-sets.js';

/** Contents by their paths in the home. */
export type HomeFiles = ReadonlyMap<string, Uint8Array>;

/** The paths of a home, relative to it. */
export const IN_HOME = homePaths('');
/** What an archive says of itself. A restore leaves its reset numbers and holds in the home. */
export const MANIFEST_FILE = 'backup.json';
const SHARES = `${IN_HOME.shares}/`;
const DEPTH_MAX = 8;

/** @param named - the files that the configuration names, relative to the home */
export function isBackupPath(path: string, named: readonly string[]): boolean {
  const parts = path.split('/');
  if (parts.length > DEPTH_MAX || /\p{C}/u.test(path)) return false;
  if (parts.some((part) => ['', '.', '..'].includes(part))) return false;
  if (path === IN_HOME.config) return true;
  if (path.startsWith(SHARES)) return isShareCopyPath(path.slice(SHARES.length));
  if (path.startsWith(`${IN_HOME.tls}/`)) return true;
  // Programs take their settings, and commands, from such files, and anybody can make a backup.
  if (parts.some((part) => part.startsWith('.'))) return false;
  // In lower case, because the file systems of macOS do not tell the cases apart.
  const top = parts[0]?.toLowerCase() ?? '';
  return named.includes(path) && !isStoreName(top) && ![MANIFEST_FILE, ...Object.values(IN_HOME)].includes(top);
}

/** The store, or one that was retired or is being made. */
export function isStoreName(name: string): boolean {
  return name === IN_HOME.store || name.startsWith(`${IN_HOME.store}.`);
}

/**
 * The certificates, keys, passwords and tokens that the configuration names. `named-files.test.ts` walks the schema, and
 * fails for a new setting that is not here.
 *
 * @param home - where the home is, or was
 * @returns `inside` is relative to the home
 */
export function namedFiles(home: string, { chains, audit, notify }: Config): { inside: string[]; outside: string[] } {
  const ofNodes = chains
    .flatMap(({ nodes }) => nodes)
    .flatMap((node) => (node.kind === 'listen' && node.tls.mode !== 'none' ? [node.tls] : []))
    .flatMap((tls) => [tls.certificate, tls.key, tls.mode === 'mutual' ? tls.clientCa : undefined]);
  const ofEndpoints = chains
    .flatMap(({ rpc }) => rpc ?? [])
    .flatMap((each) => [each.caFile, each.headersFile, each.passwordFile]);
  const { passwordFile, sentinelPasswordFile, caFile, certificateFile, keyFile } = audit.redis ?? {};
  const ofRedis = [passwordFile, sentinelPasswordFile, caFile, certificateFile, keyFile];
  const ofReceivers = receiverEntries(notify).map(({ file }) => file);
  const all = [...new Set([...ofNodes, ...ofEndpoints, ...ofRedis, ...ofReceivers])].filter(
    (each) => each !== undefined,
  );
  return {
    inside: all.filter((path) => isInside(home, path)).map((path) => pathIn(home, path)),
    outside: all.filter((path) => !isInside(home, path)),
  };
}

/** By the names alone. @param path - absolute, or relative to the folder */
export function isInside(folder: string, path: string): boolean {
  const way = pathIn(folder, path);
  return way.split('/')[0] !== '..' && !isAbsolute(way);
}

/** Relative to the folder. It begins with `..` if it lies outside. */
export function pathIn(folder: string, path: string): string {
  return relative(resolve(folder), resolve(folder, path));
}

export function shareCopyOf(files: HomeFiles): ShareCopy {
  return new Map(
    [...files].flatMap(([path, content]) => (path.startsWith(SHARES) ? [[path.slice(SHARES.length), content]] : [])),
  );
}

export function isOfEpoch(share: { readonly epoch: CopiedShare['epoch'] }, { number, name }: EpochName): boolean {
  return share.epoch?.number === number && share.epoch.name === name;
}
