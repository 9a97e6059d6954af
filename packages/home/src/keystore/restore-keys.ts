/**
 * Gives the names of a chain's files to the keys that `stale-keys.ts` has chosen. Only a key that an
 * operator has removed is destroyed. Any other is set aside. After a crash this can run again.
 */

import { type KeyRecord, recordPath } from './key-records.js';
import { isThere, renamePrivate } from './private-file.js';
import { removeShareFiles } from './share-sets.js';
import { copyShareOver, makeSpare, removeSpare } from './spare-shares.js';
import { type ChainKeys, type StaleKey, surveyKeys } from './stale-keys.js';

/**
 * @param directory - the `shares` folder of a home
 * @returns the files that were stale
 * @throws KeystoreError
 */
export async function restoreKeys(directory: string): Promise<StaleKey[]> {
  const chains = await surveyKeys(directory);
  for (const chain of chains) {
    for (const stale of chain.stale) {
      if (stale.kind === 'unknown') await makeSpare(stale, stale.address, 'aside');
      if (stale.instead !== undefined) await copyShareOver(stale.instead, stale);
    }
    for (const spare of chain.spares) await settleSpare(spare, chain);
    // Last, because a next key is promoted only while its own files are there.
    for (const { folder, keyId, instead } of chain.stale)
      if (instead === undefined) await removeShareFiles(folder, [keyId]);
  }
  return chains.flatMap(({ stale }) => stale);
}

async function settleSpare(spare: KeyRecord, { folder, key, next, removed }: ChainKeys): Promise<void> {
  if (removed.includes(spare.address)) return await removeSpare(spare);
  const role = spare.address === key?.address ? 'key' : spare.address === next?.address ? 'next' : 'aside';
  if (role === spare.role) return;
  const path = recordPath(folder, { ...spare, role });
  await ((await isThere(path)) ? removeSpare(spare) : renamePrivate(spare.path, path));
}
