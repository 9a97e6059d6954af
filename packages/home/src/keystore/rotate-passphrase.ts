/**
 * Changes the passphrase of a home. The shares that ended epochs have kept count too: with the old
 * passphrase or key they would be lost.
 */

import { join } from 'node:path';
import { type Problem, refusedUnchanged } from '@quorumsign/base';
import { replacePrivateFile } from '../files/private-file.js';
import { mismatch } from '../files/problems.js';
import { listDiskShares } from './disk-shares.js';
import {
  type EncryptedShare,
  encryptShares,
  openShares,
  readEncryptedShares,
  updateShares,
  writeShares,
} from './encrypt-shares.js';
import { removeHeldShares } from './held-shares.js';
import {
  generateHomeKey,
  HOME_KEY_FILE,
  type HomeKey,
  type HomeKeyOptions,
  hasPassphrase,
  relockHomeKey,
} from './home-key.js';
import type { PreparedHomeKey } from './prepared-home-key.js';
import { restoreKeys } from './restore-keys.js';

/**
 * The home may be in use. After a crash, either the old passphrase opens everything or the new one
 * does.
 *
 * @param options - with the old passphrase, and the backup keys
 * @throws Problem `KEY_FILE_LOCKED` for a wrong one; `KEY_FILE_MISSING`, `KEY_FILE_UNUSABLE`
 */
export async function rotatePassphrase(
  options: HomeKeyOptions & { readonly backup?: readonly string[] },
  newPassphrase: string,
): Promise<void> {
  const { directory } = options;
  // A spare is encrypted anew only together with its share.
  await restoreKeys(directory);
  // Shares that were copied into the home have the passphrase themselves. They get the key of the
  // home. Other shares are left alone: a running cosigner may destroy them at this moment.
  const locked = (await readEncryptedShares(directory, listDiskShares)).filter(({ content }) => hasPassphrase(content));
  const homeKey = await encryptShares(directory, locked, options);
  if (homeKey === undefined) throw inTheClear(directory);
  await relockHomeKey(homeKey, { ...options, passphrase: newPassphrase });
}

/**
 * Gives a home whose passphrase is lost a new key, with a new passphrase. The home must not be in
 * use: a running cosigner would go on with the old key.
 *
 * After a crash, the backup key still opens every share, and this can be done again. So the shares
 * are encrypted to it too, even if it is no longer among the backup keys.
 *
 * @param options - with the new passphrase; `backupKey` opens the shares
 * @throws Problem `KEY_FILE_LOCKED` if it does not open all of them; `KEY_FILE_UNUSABLE`
 */
export async function replaceHomeKey(
  options: HomeKeyOptions & { readonly backup: readonly string[]; readonly backupKey: HomeKey },
): Promise<void> {
  const { directory, backup, backupKey } = options;
  const shares = await sharesOfHomeKey(directory);
  const texts = await openShares(shares, { homeKey: backupKey }, 'not encrypted to this backup key');
  const homeKey = await generateHomeKey();
  // Nobody uses these keys yet. The cosigners can make others.
  await removeHeldShares(directory);
  await relockHomeKey(homeKey, options);
  await writeShares(texts, { homeKey, backup: [...new Set([...backup, backupKey.recipient])] });
}

/**
 * As {@link replaceHomeKey}, when another computer has encrypted the shares to the new key. That key is written first,
 * so a home that still has the old one is unchanged.
 *
 * @param relocked - the content of each share file, before and after
 * @throws Problem `REFUSED` if the home has another share by now; `key`
 */
export async function usePreparedHomeKey(
  directory: string,
  { locked }: PreparedHomeKey,
  relocked: readonly { readonly before: Buffer; readonly after: Buffer }[],
): Promise<void> {
  const shares = (await sharesOfHomeKey(directory)).map(({ file, content }) => {
    const found = relocked.find(({ before }) => before.equals(content));
    if (found === undefined) throw refusedUnchanged(`${file} has changed meanwhile`);
    return [file, found.after] as const;
  });
  await replacePrivateFile(join(directory, HOME_KEY_FILE), locked);
  await removeHeldShares(directory);
  await updateShares(new Map(shares), async (content) => content);
}

/** All that a new key of the home has to open. @throws Problem `key` */
export async function sharesOfHomeKey(directory: string): Promise<EncryptedShare[]> {
  await restoreKeys(directory);
  const shares = await readEncryptedShares(directory, listDiskShares);
  if (shares.length === 0) throw inTheClear(directory);
  return shares;
}

function inTheClear(directory: string): Problem {
  return mismatch(directory, 'these shares are not encrypted, so they have no passphrase to change');
}
