/** Finds the chains for which a home has a share of one key. */

import { chainOfKeyId } from '@quorumsign/sign-state';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';

/** It includes chains whose entry is gone. @throws KeystoreError */
export async function chainsWithKey(home: string, address: string): Promise<string[]> {
  const shares = await listDiskShares(homePaths(home).shares);
  return [...new Set(shares.filter((each) => each.address === address).map(({ chainId }) => chainOfKeyId(chainId)))];
}
