/** Up to release 0.4.0, `keys export` has destroyed the shares of the home that it retired. */

import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { assertNotRetired } from '../retired.js';

/** @throws Problem `RETIRED`, which says where the key went */
export async function assertNotEmptied(home: string): Promise<void> {
  if ((await listDiskShares(homePaths(home).shares)).length === 0) await assertNotRetired(home);
}
