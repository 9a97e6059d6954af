/**
 * Every key share that a home has on disk, whatever its configuration and its store say.
 *
 * That includes the folders of ended epochs. Such a folder has lost its `@epoch.json`, so that no
 * cosigner loads it. It still has the shares of keys that were not passed on.
 */

import { join } from 'node:path';
import { Problem } from '@quorumsign/base';
import { FIRST_EPOCH } from '@quorumsign/core';
import { readKeyFile, readPrivateFolder, replacePrivateFile } from '../files/private-file.js';
import { noKeyFile } from '../files/problems.js';
import { mapSeveral } from '../files/several.js';
import { addressOf } from './ed25519.js';
import { chainFileName, listShares, readGroup, type ShareEntry } from './share-files.js';
import { type EpochName, epochOfFolder, listAfresh, shareSetFolder } from './share-sets.js';

export interface DiskShare extends ShareEntry {
  readonly epoch: EpochName;
  readonly folder: string;
  /** The validator's address, which names the key. Undefined: the public part is missing or damaged. */
  readonly address: string | undefined;
}

/**
 * No share is opened.
 *
 * @param directory - the `shares` folder of a home
 * @throws Problem `key`
 */
export function listDiskShares(directory: string): Promise<DiskShare[]> {
  return listAfresh(() => readDiskShares(directory));
}

async function readDiskShares(directory: string): Promise<DiskShare[]> {
  const found: DiskShare[] = [];
  for (const epoch of await epochsOnDisk(directory)) {
    const folder = shareSetFolder(directory, epoch);
    const described = async (entry: ShareEntry) => ({
      ...entry,
      epoch,
      folder,
      address: await addressIn(folder, entry.chainId),
    });
    found.push(...(await mapSeveral(await listShares(folder), described)));
  }
  return found;
}

/** The first epoch, and each later one that has a folder. @throws Problem `key` */
export async function epochsOnDisk(directory: string): Promise<EpochName[]> {
  const later = (await readPrivateFolder(directory)).flatMap((name) => epochOfFolder(name) ?? []);
  return [FIRST_EPOCH, ...later];
}

/** The validator's address of a chain. Undefined if its public part is missing or damaged. */
export async function addressIn(folder: string, chainId: string): Promise<string | undefined> {
  const group = await readGroup(folder, chainId).catch(noKeyFile);
  return group && addressOf(group.groupKey);
}

/**
 * Copies a share, locked as it is, to a folder that has none of its chain. After a crash the copy
 * is complete, or this can be done again.
 *
 * @param asId - for a next key: the id of its chain
 * @throws Problem `KEY_FILE_EXISTS`, …
 */
export async function copyDiskShare(
  { chainId, folder, file, encrypted }: Omit<DiskShare, 'epoch' | 'address'>,
  to: string,
  asId: string = chainId,
): Promise<void> {
  const there = (await listShares(to)).find((each) => each.chainId === asId);
  if (there !== undefined)
    throw new Problem('KEY_FILE_EXISTS', 'it is there already and is never overwritten', { place: there.file });
  const [from, name] = [chainFileName(chainId), chainFileName(asId)];
  // The share comes last: a chain counts as soon as its share is there.
  await replacePrivateFile(join(to, `${name}.json`), await readKeyFile(join(folder, `${from}.json`), false));
  await replacePrivateFile(join(to, `${name}.${encrypted ? 'age' : 'share'}`), await readKeyFile(file, true));
}
