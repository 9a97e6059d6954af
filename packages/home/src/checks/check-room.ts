/** Limits the keys of a home. A chain without an entry counts while it has shares, because every refresh passes them on. */

import { Problem } from '@quorumsign/base';
import { chainOfKeyId } from '@quorumsign/sign-state';
import type { BadChains } from '../bad-chains.js';
import { CHAINS_MAX } from '../config/ranges.js';
import type { Config } from '../config/schema.js';
import { listShares } from '../keystore/share-files.js';

/**
 * Refuses each entry that would get a key too many, by `keyOf` or `key: generate`.
 *
 * @param folder - the shares of the current epoch
 * @param serving - these have their places, also while they wait for a key
 * @throws Problem `HOME` unless `bad` takes it; KeystoreError
 */
export async function checkRoom(
  folder: string,
  { chains }: Config,
  bad?: BadChains,
  serving: readonly { readonly chainId: string }[] = [],
): Promise<void> {
  const wanted = chains.filter(({ key, keyOf }) => key === 'generate' || keyOf !== undefined);
  if (wanted.length === 0) return;
  const counted = new Set([...(await listShares(folder)), ...serving].map(({ chainId }) => chainOfKeyId(chainId)));
  for (const { chainId } of wanted) {
    if (counted.size < CHAINS_MAX) counted.add(chainId);
    if (counted.has(chainId)) continue;
    const problem = `${chainId} gets no key: a cluster can have the keys of ${CHAINS_MAX} chains, and removed chains count while they have shares. Remove a chain for good (docs/operation/many-chains.md), or make another cluster`;
    const error = new Problem({ code: 'HOME', problem });
    if (bad === undefined) throw error;
    bad.add(chainId, error);
  }
}
