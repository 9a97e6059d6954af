/**
 * Finds the files in a mounted folder. Key shares are in its `shares/`, or in the folder itself: Kubernetes
 * can put the keys of a Secret into a subdirectory only if the pod's template names each of them.
 */

import { basename, join } from 'node:path';
import { isThere, readKeyFile } from '../files/private-file.js';
import { namesIn } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import { addressOf } from '../keystore/ed25519.js';
import { chainFileName, parsePublicPart } from '../keystore/share-files.js';

/** Beside the mounted shares: until when they may begin a store. */
export const FIRST_START_FILE = 'first-start.json';
const OF_SHARES = /\.(json|share|age)$|^home\.key$/;

/** The paths of the mounted files, by the names that they get in `shares/` of a home. */
export type MountedShares = ReadonlyMap<string, string>;

/** The key of a Secret cannot have the `%` in the name of a next key's file. */
export function secretKeyOf(fileName: string): string {
  return fileName.replace(/%40(next-key\.\w+)$/, '..$1');
}

export async function findMountedShares(from: string): Promise<MountedShares> {
  const { shares, admission } = homePaths(from);
  const isOfShares = (file: string): boolean =>
    OF_SHARES.test(basename(file)) && file !== admission && basename(file) !== FIRST_START_FILE;
  const files = (await isThere(shares)) ? await filesIn(shares) : (await filesIn(from)).filter(isOfShares);
  // A copy of a home that has run has its spares too. The start makes them again.
  const own = files.filter((file) => !basename(file).startsWith('@'));
  return new Map(own.map((file) => [basename(file).replace(/\.\.(next-key\.\w+)$/, '%40$1'), file]));
}

/** @returns undefined if its public part is not mounted. @throws Problem `key` */
export async function readMountedKey(
  mounted: MountedShares,
  keyId: string,
): Promise<{ readonly address: string; readonly epoch: number } | undefined> {
  const file = mounted.get(`${chainFileName(keyId)}.json`);
  if (file === undefined) return undefined;
  const { groupKey, epoch } = parsePublicPart(file, await readMounted(file, false), keyId).group;
  return { address: addressOf(groupKey), epoch };
}

export async function readMounted(file: string, isSecret = true): Promise<Buffer> {
  return await readKeyFile(file, isSecret, 'check what is mounted there');
}

/** The files in a folder; none if there is no such folder. */
export async function filesIn(folder: string): Promise<string[]> {
  const names = await namesIn(folder);
  // Kubernetes has links of its own there, such as `..data`.
  return names
    .filter((name) => !name.startsWith('..'))
    .sort()
    .map((name) => join(folder, name));
}
