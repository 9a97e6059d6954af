/** Destroys the share of a chain's old key in a home whose cosigner is stopped. The next key takes its place. */

import { refused } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/permissions.js';
import type { ConfiguredHome, Warn } from '../context.js';
import { homePaths } from '../home-paths.js';
import { addressOf } from '../keystore/ed25519.js';
import { removeKeyOfChain } from '../keystore/remove-key.js';
import { restoredText, restoreKeys } from '../keystore/restore-keys.js';
import { readGroup } from '../keystore/share-files.js';
import { readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { readNextKey } from '../shares-in-use/next-keys.js';
import { assertStopped } from '../state/assert-stopped.js';

export interface RemovalRequest extends ConfiguredHome {
  readonly chainId: string;
  /** Of the old key, in upper case. */
  readonly address: string;
  readonly warn: Warn;
  /** Gets the addresses of both keys. Rejects if the old one must stay. */
  approve(keys: { readonly old: string; readonly next: string }): Promise<void>;
}

/** @throws Problem `REFUSED`, `key`, `STORE_LOCKED` while the cosigner runs */
export async function removeOldKey({ home, config, chainId, address, warn, approve }: RemovalRequest): Promise<void> {
  const current = await readCurrentEpoch(home, config);
  await assertNotRootIn(home);
  await assertStopped(home);
  for (const stale of await restoreKeys(homePaths(home).shares)) warn(restoredText(stale));
  const next = current && (await readNextKey(current.directory, chainId));
  if (current === undefined || next === undefined) throw refused(`this home has no second key of ${chainId}`);
  const old = addressOf((await readGroup(current.directory, chainId)).groupKey);
  if (address !== old)
    throw refused(`--stopped removes only the old key, ${old}. To remove the next one, start the cosigner`);
  await approve({ old, next: addressOf(next) });
  await removeKeyOfChain(homePaths(home).shares, chainId, address);
}
