/**
 * Homes with encrypted shares and no key of their own. Release 3d3ecd5 wrote such homes: each
 * share has the passphrase itself. A running cosigner does not keep the passphrase, so without the
 * key it cannot store the shares of a new epoch.
 */

import { listDiskShares } from '../keystore/disk-shares.js';
import { readEncryptedShares } from '../keystore/encrypt-shares.js';
import { hasHomeKey, hasPassphrase } from '../keystore/home-key.js';

export type MissingHomeKey =
  /** Every encrypted share has the passphrase itself. The home can get a new key. */
  | { readonly kind: 'never-had' }
  /** These shares need the key that is gone. A new one would take the place of its backup. */
  | { readonly kind: 'lost'; readonly files: readonly string[] };

/**
 * No share is opened.
 *
 * @param directory - the `shares` folder of a home
 * @returns undefined if the home has its key, or no encrypted share
 * @throws KeystoreError
 */
export async function findMissingHomeKey(directory: string): Promise<MissingHomeKey | undefined> {
  if (await hasHomeKey(directory)) return undefined;
  const shares = await readEncryptedShares(directory, listDiskShares);
  if (shares.length === 0) return undefined;
  const files = shares.filter(({ content }) => !hasPassphrase(content)).map(({ file }) => file);
  return files.length === 0 ? { kind: 'never-had' } : { kind: 'lost', files };
}
