/** Finds chains whose cosigners have not made a key yet (`key: generate`). */

import type { Config } from '../config/schema.js';
import { KeystoreError } from '../keystore/errors.js';
import { lookForShare, readGroup } from '../keystore/share-files.js';

/**
 * Whether a chain has no key, and may wait for one. With any file of a share, it has one, and what
 * is missing is an error.
 *
 * @param folder - the shares of the epoch
 * @throws KeystoreError as `listShares`
 */
export async function awaitsKey(folder: string, { chainId, key }: Config['chains'][number]): Promise<boolean> {
  if (key !== 'generate' || (await lookForShare(folder, chainId)) !== undefined) return false;
  return await readGroup(folder, chainId).then(
    () => false,
    (error: unknown) => error instanceof KeystoreError && error.detail.code === 'KEY_FILE_MISSING',
  );
}

/** The chains that have a key, and those that wait for one. */
export async function splitByKey(
  folder: string,
  { chains }: Pick<Config, 'chains'>,
): Promise<{ readonly keyed: Config['chains']; readonly keyless: Config['chains'] }> {
  const [keyed, keyless]: [Config['chains'], Config['chains']] = [[], []];
  for (const chain of chains) ((await awaitsKey(folder, chain)) ? keyless : keyed).push(chain);
  return { keyed, keyless };
}
