/**
 * Finds a chain id in quorumsign.yaml for which this home has no shares. The id is mistyped, or the
 * shares were not copied yet. No share was lost.
 */

import { Problem } from '@quorumsign/base';
import { nearestWord } from '../config/nearest-word.js';
import { KeystoreError } from '../keystore/errors.js';
import { listShares, lookForShare, readGroup } from '../keystore/share-files.js';
import { assertNotLeftBehind } from '../shares/keys-aside.js';

/**
 * Does nothing if the home has a file of the chain, or no shares at all. Then the code that reads
 * the shares reports what is missing.
 *
 * @param folder - `shares/` of the home
 * @throws Problem `HOME` with the chains for which the home has shares; KeystoreError as
 *   `listShares`
 */
export async function checkChainName(folder: string, chainId: string): Promise<void> {
  if ((await lookForShare(folder, chainId)) !== undefined) return;
  const known = (await listShares(folder)).map((share) => share.chainId);
  await assertNotLeftBehind(folder, chainId);
  if (known.length === 0) return;
  const isPublicPartThere = await readGroup(folder, chainId).then(
    () => true,
    (error: unknown) => !(error instanceof KeystoreError && error.detail.code === 'KEY_FILE_MISSING'),
  );
  if (isPublicPartThere) return;
  const nearest = nearestWord(chainId, known);
  const hint = nearest === undefined ? 'check chains[].chainId.' : `did you mean "${nearest}"?`;
  const problem = `quorumsign.yaml names the chain "${chainId}", but ${folder} has only shares of ${known.join(', ')}; ${hint} For a new chain copy its share files there first. If the chain has a new id and the same key: keyOf: ${nearest ?? (known.length === 1 ? known[0] : 'OLD-ID')}`;
  throw new Problem({ code: 'HOME', problem });
}
