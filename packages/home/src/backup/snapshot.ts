/**
 * Reads what a backup holds from a home whose cosigner may be running.
 *
 * No lock is taken, so a backup never holds a change of epoch back. The files are read until two
 * readings in a row agree. They were then all on the disk at one moment, and the keystore leaves a
 * home that opens at every moment.
 */

import { createHash } from 'node:crypto';
import type { Dirent } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { asUtf8, errnoOf, isMissing, isProblem, type Problem, readInput, refused } from '@quorumsign/base';
import { KEYS_MAX, type KnownRecord } from '@quorumsign/core';
import { hasShareAmong } from '../config/load-config.js';
import { receiverEntries } from '../config/notify-entry.js';
import { parseUsableConfig, type UsableConfig } from '../config/parse-config.js';
import { SECRET_BYTES_MAX } from '../config/read-receivers.js';
import type { Config } from '../config/schema.js';
import { KEY_FILE_BYTES_MAX } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { mapSeveral } from '../files/several.js';
import { fileProblem } from '../files/text-file.js';
import { type CopiedShare, listCopiedShares } from '../keystore/share-copy.js';
import type { EpochName } from '../keystore/share-sets.js';
import { staleFileSources } from '../keystore/stale-keys.js';
import { type HomeFiles, IN_HOME, isBackupPath, isOfEpoch, namedFiles, pathIn, shareCopyOf } from './contents.js';
import { manifestPart, readKnownRecords } from './known-records.js';

/** Two files for each key in six epochs, its sealed seed, and four for its nodes. A file has a few kB. */
export const BACKUP_FILES_MAX: number = KEYS_MAX * (2 * 6 + 1 + 4);
export const BACKUP_BYTES_MAX: number = BACKUP_FILES_MAX * 8 * 1024;
/** A change of epoch writes for well under the two seconds that these readings take. */
const READINGS_MAX = 20;
const PAUSE_MS = 100;

export interface Snapshot {
  readonly config: Config;
  /** The epoch in which the cosigner signs. */
  readonly epoch: EpochName;
  /** The numbers of further epochs of which there are shares: during a change, or of a key that was left behind. */
  readonly otherEpochs: readonly number[];
  readonly files: HomeFiles;
  readonly shares: readonly CopiedShare[];
  /** SHA-256 of the epoch, all files and the known records, hexadecimal. */
  readonly digest: string;
  /** Files that the configuration names, and that are not among `files`. */
  readonly leftOut: readonly string[];
  /** The chains with an invalid entry. `config` does not have them, so the files that they name are not known. */
  readonly invalidChains?: readonly string[];
  /** The reset numbers and holds; undefined: the store cannot be read. */
  readonly knownRecords?: readonly KnownRecord[] | undefined;
}

/**
 * @param currentEpoch - undefined: the cosigner is in none yet
 * @throws Problem `FILE`, `CONFIG`, `REFUSED`, `NEWER_RELEASE`
 */
export async function takeSnapshot(
  home: string,
  currentEpoch: () => Promise<EpochName | undefined>,
  knownRecordsOf: typeof readKnownRecords = readKnownRecords,
): Promise<Snapshot> {
  const parsed = new Map<string, UsableConfig>();
  let last: Snapshot | undefined;
  for (let reading = 0; reading < READINGS_MAX; reading++) {
    const epoch = await currentEpoch();
    if (epoch === undefined) throw nothingToBackUp();
    const next = await readOnce(home, epoch, parsed);
    if (next.digest === last?.digest) {
      if (!next.shares.some((share) => isOfEpoch(share, epoch))) throw nothingToBackUp();
      return withKnownRecords(next, await knownRecordsOf(home, next.config));
    }
    if (last !== undefined) await sleep(PAUSE_MS);
    last = next;
  }
  const problem = `The files of ${home} keep changing, so no backup was made. Try again in a moment`;
  throw refused(problem);
}

function withKnownRecords(snapshot: Snapshot, knownRecords: Snapshot['knownRecords']): Snapshot {
  if (!knownRecords?.length) return { ...snapshot, knownRecords };
  const hash = createHash('sha256')
    .update(snapshot.digest)
    .update(JSON.stringify(manifestPart(knownRecords)));
  return { ...snapshot, knownRecords, digest: hash.digest('hex') };
}

/** @param parsed - the configurations of earlier readings */
async function readOnce(home: string, epoch: EpochName, parsed: Map<string, UsableConfig>): Promise<Snapshot> {
  const configFile = join(home, IN_HOME.config);
  const text = (await readIfThere(configFile)) ?? Buffer.alloc(0);
  const sharePaths = (await pathsBelow(home, IN_HOME.shares)).filter((path) => isBackupPath(path, []));
  // A cosigner runs beside a bad entry, and must go on with its backups. They have every share.
  const { config, bad } = parsed.getOrInsertComputed(JSON.stringify([text.toString('latin1'), sharePaths]), () =>
    parseUsableConfig(String(asUtf8(Buffer.from(text))), configFile, hasShareAmong(sharePaths)),
  );
  const { inside, outside } = namedFiles(home, { ...config, notify: undefined });
  const sources = await sourcesIn(home);
  const found = [
    ...sharePaths,
    ...[...sources.keys()].map((file) => relative(home, file)),
    ...(await pathsBelow(home, IN_HOME.tls)),
    ...inside,
  ];
  const paths = [...new Set(found)].filter((path) => isBackupPath(path, inside)).sort();
  const files = new Map<string, Uint8Array>([[IN_HOME.config, text]]);
  let bytes = 0;
  let count = files.size;
  const read = await mapSeveral(paths, async (path) => {
    const file = join(home, path);
    const source = sources.has(file) ? sources.get(file) : file;
    const content = source === undefined ? undefined : await readIfThere(source);
    if (content === undefined) return undefined;
    bytes += content.length;
    // Half, so that the archive fits too, with its headers and as text.
    if (++count > BACKUP_FILES_MAX || bytes > BACKUP_BYTES_MAX / 2) throw tooMuch(home);
    return { path, content };
  });
  for (const each of read) if (each !== undefined) files.set(each.path, each.content);
  const leftOut = [...outside, ...inside.filter((path) => !files.has(path))];
  for (const { service, file } of receiverEntries(config.notify)) {
    const path = pathIn(home, file);
    const content = files.get(path) ?? (await readReceiverFile(home, path));
    // The path may be a token that was pasted in its place.
    if (content === undefined) leftOut.push(`the file of notify.${service}`);
    else files.set(path, content);
  }
  const hash = createHash('sha256').update(`${epoch.number}-${epoch.name}`);
  for (const [path, content] of files) hash.update(`\n${path}\n${content.length}\n`).update(content);
  const shares = listCopiedShares(shareCopyOf(files));
  const others = shares.flatMap((share) => (isOfEpoch(share, epoch) ? [] : (share.epoch?.number ?? [])));
  const otherEpochs = [...new Set(others)].sort((a, b) => a - b);
  const invalidChains = bad.all.map(({ chainId }) => chainId);
  return { config, epoch, otherEpochs, files, shares, digest: hash.digest('hex'), leftOut, invalidChains };
}

/** A cosigner runs beside a bad one, and `cluster apply` writes it again. So it must stop no snapshot. */
async function readReceiverFile(home: string, path: string): Promise<Buffer | undefined> {
  if (!isBackupPath(path, [path])) return undefined;
  const content = await readIfThere(join(home, path)).catch(() => undefined);
  return content !== undefined && content.length <= SECRET_BYTES_MAX ? content : undefined;
}

/** A backup has the keys that a start would use, whatever old files were copied over them. */
async function sourcesIn(home: string): Promise<Map<string, string | undefined>> {
  return await staleFileSources(join(home, IN_HOME.shares)).catch((error: unknown) => {
    // An epoch has just ended, so the next reading differs.
    if (isProblem(error, 'KEY_FILE_MISSING')) return new Map();
    throw error;
  });
}

/** The files in a folder of the home, and in the folders in it. Links are followed. */
async function pathsBelow(home: string, top: string): Promise<string[]> {
  const paths: string[] = [];
  for (const entry of await entriesOf(home, top)) {
    const path = `${top}/${entry.name}`;
    const below = entry.isFile() ? [] : await entriesOf(home, path);
    paths.push(path, ...below.map(({ name }) => `${path}/${name}`));
  }
  return paths;
}

async function entriesOf(home: string, folder: string): Promise<Dirent[]> {
  const path = join(home, folder);
  const entries = await readdir(path, { withFileTypes: true }).catch((error: unknown) => orGone(path, error));
  // Unfinished files, and the links that Kubernetes keeps beside mounted ones.
  const kept = (entries ?? []).filter(({ name }) => !name.endsWith('.tmp') && !name.startsWith('..'));
  if (kept.length > BACKUP_FILES_MAX) throw tooMuch(home);
  return kept;
}

/** @returns undefined if it is gone, or is no regular file */
async function readIfThere(file: string): Promise<Buffer | undefined> {
  const found = await stat(file).catch((error: unknown) => orGone(file, error));
  if (found?.isFile() !== true) return undefined;
  const content = await readInput(file, KEY_FILE_BYTES_MAX).catch((error: unknown) => orGone(file, error));
  if (content === undefined || content.length <= KEY_FILE_BYTES_MAX) return content;
  const problem = 'This file is too large for a key or a certificate, so no backup was made. Move it out of the home';
  throw badFile(file, problem);
}

function orGone(path: string, error: unknown): undefined {
  if (isMissing(error) || errnoOf(error) === 'ENOTDIR') return undefined;
  throw badFile(path, `It cannot be read, so no backup was made: ${fileProblem(error)}`, error);
}

function nothingToBackUp(): Problem {
  return refused('This cosigner has no key share in use, so there is nothing to back up');
}

function tooMuch(home: string): Problem {
  const problem = `shares/ and tls/ of ${home} hold too much for a backup. Move everything out of them that is no key or certificate`;
  return refused(problem);
}
