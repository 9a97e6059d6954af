/**
 * The one rule by which key shares are destroyed (`core/src/epochs/README.md`).
 *
 * A share is *spent* when its key is safe elsewhere: a change of epoch has passed the key on.
 * The caller names the safe keys. Every other share stays, because it may be among the
 * last of its key. The key decides, and never the chain id: one id can have had two keys, and one
 * key several ids.
 */

import { join } from 'node:path';
import { readPrivateFolder, removePrivate, UNFINISHED } from '../files/private-file.js';
import { type DiskShare, epochsOnDisk, listDiskShares } from './disk-shares.js';
import { removeHeldShares } from './held-shares.js';
import { listKeyRecords } from './key-records.js';
import { restoreKeys } from './restore-keys.js';
import { removeSpentSeeds } from './seed-files.js';
import {
  EPOCH_FILE,
  type EpochName,
  removeShareFiles,
  removeUnfinishedShareSets,
  shareSetFolder,
} from './share-sets.js';
import { removeSpare } from './spare-shares.js';

/**
 * A share whose key is not known is never spent.
 *
 * @param safe - addresses of the keys that were passed on or exported
 */
export function isSpent({ address }: Pick<DiskShare, 'address'>, safe: readonly string[]): boolean {
  return address !== undefined && safe.includes(address);
}

/**
 * Ends an epoch on disk. The next start goes on if this is interrupted.
 *
 * @param chainIds - the chains of this epoch whose keys were passed on
 * @param inUse - the epochs whose shares the cosigner still needs. If it is given, the spent shares
 *   of all other earlier epochs are removed too: t of them would still be the key
 * @throws Problem `KEY_FILE_UNUSABLE`
 */
export async function removeShareSet(
  directory: string,
  epoch: EpochName,
  chainIds: readonly string[],
  inUse?: readonly EpochName[],
): Promise<void> {
  // Stale files would name the wrong keys as safe.
  await restoreKeys(directory);
  const all = await listDiskShares(directory);
  const own = all.filter((share) => share.epoch.name === epoch.name);
  const safe = own.flatMap(({ chainId, address }) => (chainIds.includes(chainId) && address) || []);
  const isOver = ({ number, name }: EpochName) => number < epoch.number && inUse?.every((each) => each.name !== name);
  // The chains of the epoch last: after an interruption, only they say which keys are safe.
  const others = [
    ...all.filter((share) => isOver(share.epoch)),
    ...own.filter(({ chainId }) => !chainIds.includes(chainId)),
  ];
  for (const each of await epochsOnDisk(directory))
    if (each.name === epoch.name || isOver(each)) await removeSpentSpares(shareSetFolder(directory, each), safe);
  await removeSpent(others, safe);
  await removeSpent(
    own.filter(({ chainId }) => chainIds.includes(chainId)),
    safe,
  );
  for (const each of await epochsOnDisk(directory))
    if (each.name === epoch.name || isOver(each)) await closeFolder(directory, each);
  // Only a cosigner that leaves has no later share of these keys.
  if (all.every((share) => share.epoch.number <= epoch.number)) await removeSpentSeeds(directory, safe);
}

/**
 * Removes the spent shares of all epochs, in a home that never signs again. Its key stays, which
 * opens the others.
 *
 * @param safe - as of {@link isSpent}
 * @returns the shares that are kept
 * @throws Problem `key`
 */
export async function removeSpentShares(directory: string, safe: readonly string[]): Promise<DiskShare[]> {
  await restoreKeys(directory);
  for (const epoch of await epochsOnDisk(directory)) await removeSpentSpares(shareSetFolder(directory, epoch), safe);
  await removeSpent(await listDiskShares(directory), safe);
  for (const epoch of await epochsOnDisk(directory)) await closeFolder(directory, epoch);
  // These are of keys that were never finished, and copies that were never complete.
  await removeHeldShares(directory);
  await removeUnfinishedShareSets(directory);
  await removeSpentSeeds(directory, safe);
  return await listDiskShares(directory);
}

async function removeSpentSpares(folder: string, safe: readonly string[]): Promise<void> {
  for (const record of await listKeyRecords(folder))
    if (record.role !== 'removed' && isSpent(record, safe)) await removeSpare(record);
}

async function removeSpent(shares: readonly DiskShare[], safe: readonly string[]): Promise<void> {
  const spent = shares.filter((share) => isSpent(share, safe));
  // One sync for each folder.
  for (const folder of new Set(spent.map((share) => share.folder)))
    await removeShareFiles(
      folder,
      spent.flatMap((share) => (share.folder === folder ? share.chainId : [])),
    );
}

/** Without its description, no release takes what is left in the folder for an epoch that it may end. */
async function closeFolder(directory: string, epoch: EpochName): Promise<void> {
  const folder = shareSetFolder(directory, epoch);
  await removePrivate([join(folder, EPOCH_FILE)]);
  if (folder === directory) return;
  // An interrupted removal may have left public parts, whose chains nobody knows any more.
  const isEmpty = (await readPrivateFolder(folder)).every(
    (name) => name.endsWith('.json') || name.endsWith(UNFINISHED),
  );
  if (isEmpty) await removePrivate([folder]);
}
