/**
 * Destroys the shares of one of a chain's two keys, on an operator's word.
 *
 * One new file records the removal. `restore-keys.ts` then does the same as for old files that were
 * copied in: the next key takes the place of the old one. After a crash the next start goes on.
 */

import { join } from 'node:path';
import { nextKeyId } from '@quorumsign/sign-state';
import { readPrivateFolder, removePrivate, replacePrivateFile, UNFINISHED } from '../files/private-file.js';
import { mismatch } from '../files/problems.js';
import { addressIn, epochsOnDisk, listDiskShares } from './disk-shares.js';
import { listKeyRecords, recordPath } from './key-records.js';
import { restoreKeys } from './restore-keys.js';
import { removeSpentSeeds } from './seed-files.js';
import { lookForShare } from './share-files.js';
import { shareSetFolder } from './share-sets.js';
import { makeSpare } from './spare-shares.js';
import type { StaleKey } from './stale-keys.js';

/**
 * Looks in every epoch's folder, because a recovery leaves copies in the earlier ones. Another chain
 * id with the same key keeps its shares.
 *
 * @param directory - the `shares` folder of a home
 * @param address - of the key that goes
 * @throws Problem `key`
 */
export async function removeKeyOfChain(directory: string, chainId: string, address: string): Promise<void> {
  await restoreKeys(directory);
  const keyId = nextKeyId(chainId);
  for (const epoch of await epochsOnDisk(directory)) {
    const folder = shareSetFolder(directory, epoch);
    const next = await addressIn(folder, keyId);
    if (next !== undefined && next !== address && (await lookForShare(folder, keyId)) !== undefined)
      await makeSpare({ folder, keyId }, next, 'next');
  }
  await replacePrivateFile(recordPath(directory, { chainId, address, role: 'removed' }), '');
  await restoreKeys(directory);
  const left = (await listDiskShares(directory)).find(
    (each) => [chainId, keyId].includes(each.chainId) && each.address === address,
  );
  if (left === undefined) return await removeSpentSeeds(directory, [address]);
  throw mismatch(left.file, "this share is kept, because the files of the chain's other key are missing or damaged");
}

/**
 * Finishes removals that a crash has interrupted, or that old files have undone. The caller holds the
 * store's lock.
 *
 * @returns the files that were stale
 * @throws Problem `key`
 */
export async function finishKeyRemovals(directory: string): Promise<StaleKey[]> {
  for (const epoch of await epochsOnDisk(directory)) {
    const folder = shareSetFolder(directory, epoch);
    for (const name of await readPrivateFolder(folder)) {
      // A copy that a crash has left half made may have a share in it.
      if (name.endsWith(UNFINISHED)) await removePrivate([join(folder, name)]);
    }
  }
  const stale = await restoreKeys(directory);
  const removed = (await listKeyRecords(directory)).flatMap(({ role, address }) => (role === 'removed' ? address : []));
  await removeSpentSeeds(directory, removed);
  return stale;
}
