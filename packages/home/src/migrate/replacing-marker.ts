/** Finishes the removal of an old key that release 0.2.0 has begun. */

import { join } from 'node:path';
import { nextKeyId } from '@quorumsign/sign-state';
import { readPrivateFolder, removePrivate } from '../files/private-file.js';
import { copyDiskShare, epochsOnDisk } from '../keystore/disk-shares.js';
import { chainFileName, chainIdOf, listShares } from '../keystore/share-files.js';
import { removeShareFiles, shareSetFolder } from '../keystore/share-sets.js';

/** Release 0.2.0 has this empty file while the next key takes the place of the old one. */
const REPLACING = /^@(.+)@replacing$/;

/**
 * The caller holds the store's lock.
 *
 * @param directory - the `shares` folder of a home
 * @throws Problem `key`
 */
export async function finishReplacing(directory: string): Promise<void> {
  for (const epoch of await epochsOnDisk(directory)) {
    const folder = shareSetFolder(directory, epoch);
    for (const name of await readPrivateFolder(folder)) {
      const chainId = chainIdOf(REPLACING.exec(name)?.[1] ?? '/');
      if (chainId !== undefined) await replaceByNext(folder, chainId);
    }
  }
}

/** The share of the next key is removed only when its copy is whole. So this can always run again. */
async function replaceByNext(folder: string, chainId: string): Promise<void> {
  const next = (await listShares(folder)).find((share) => share.chainId === nextKeyId(chainId));
  if (next !== undefined) {
    await removeShareFiles(folder, [chainId]);
    await copyDiskShare({ ...next, folder }, folder, chainId);
  }
  await removeShareFiles(folder, [nextKeyId(chainId)]);
  await removePrivate([markerOf(folder, chainId)]);
}

function markerOf(folder: string, chainId: string): string {
  return join(folder, `@${chainFileName(chainId)}@replacing`);
}
