/**
 * Gives the names of a chain's files to the keys that `stale-keys.ts` has chosen. Only a key that an
 * operator has removed is destroyed. Any other is set aside. After a crash this can run again.
 */

import { isThere, renamePrivate } from '../files/private-file.js';
import { type KeyRecord, recordPath } from './key-records.js';
import { removeShareFiles } from './share-sets.js';
import { copyShareOver, makeSpare, removeSpare } from './spare-shares.js';
import { type ChainKeys, type StaleKey, surveyKeys } from './stale-keys.js';

/**
 * @param directory - the `shares` folder of a home
 * @returns the files that were stale
 * @throws Problem `key`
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

const SEE = 'See docs/keys.md#old-files-in-a-home';

/**
 * The words for files of an older key that were copied into a home. It changes nothing, so the
 * cosigner may be running.
 *
 * @param directory - the `shares` folder of a home
 * @throws Problem `key`
 */
export async function staleFileWarnings(directory: string): Promise<string[]> {
  return (await surveyKeys(directory)).flatMap(({ stale, spares }) => [
    ...stale.map((key) => `${foundText(key)} The next start or config reload puts that right. ${SEE}`),
    ...spares
      .filter(({ role }) => role === 'aside')
      .map(
        ({ chainId, path }) =>
          `${path} has a key share of ${chainId} that is not in use. Delete that directory if no validator needs its key. ${SEE}`,
      ),
  ]);
}

/** For files that `restoreKeys` has dealt with. */
export function restoredText(key: StaleKey): string {
  const done = key.kind === 'unknown' ? 'set aside' : 'deleted';
  return `${foundText(key)} The stale files were ${done}. Make sure that nothing copies them in again. ${SEE}`;
}

function foundText({ keyId, folder, address, kind, instead }: StaleKey): string {
  const which = {
    removed: 'which keys remove has removed',
    promoted: 'which is no longer a next key',
    unknown: 'which this cosigner did not use',
  }[kind];
  const kept = instead === undefined ? '' : ` The cosigner goes on with ${instead.address}.`;
  return `Found stale files of ${keyId} in ${folder}, with the key ${address}, ${which}.${kept}`;
}
