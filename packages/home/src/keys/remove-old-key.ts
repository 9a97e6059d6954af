/** Destroys the share of a chain's old key in a home whose cosigner is stopped. The next key takes its place. */

import { Problem } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/assert-not-root.js';
import type { ConfiguredHome, Warn } from '../context.js';
import { homePaths } from '../home-paths.js';
import { removeKeyOfChain } from '../keystore/remove-key.js';
import { restoreKeys } from '../keystore/restore-keys.js';
import { readGroup } from '../keystore/share-files.js';
import { addressOf } from '../keystore/validator-key.js';
import { readCurrentEpoch } from '../shares/current-epoch.js';
import { readNextKey } from '../shares/next-keys.js';
import { restoredText } from '../shares/stale-files.js';
import { assertStopped } from '../state/assert-stopped.js';

export interface RemovalRequest extends ConfiguredHome {
  readonly chainId: string;
  /** Of the old key, in upper case. */
  readonly address: string;
  readonly warn: Warn;
  /** Gets the addresses of both keys. Rejects if the old one must stay. */
  approve(keys: { readonly old: string; readonly next: string }): Promise<void>;
}

/** @throws Problem `REFUSED`; KeystoreError; StoreError `STORE_LOCKED` while the cosigner runs */
export async function removeOldKey({ home, config, chainId, address, warn, approve }: RemovalRequest): Promise<void> {
  const current = await readCurrentEpoch(home, config);
  await assertNotRootIn(home);
  await assertStopped(home);
  for (const stale of await restoreKeys(homePaths(home).shares)) warn(restoredText(stale));
  const next = current && (await readNextKey(current.directory, chainId));
  if (current === undefined || next === undefined)
    throw new Problem({ code: 'REFUSED', problem: `this home has no second key of ${chainId}` });
  const old = addressOf((await readGroup(current.directory, chainId)).groupKey);
  if (address !== old)
    throw new Problem({
      code: 'REFUSED',
      problem: `--stopped removes only the old key, ${old}. To remove the next one, start the cosigner`,
    });
  await approve({ old, next: addressOf(next) });
  await removeKeyOfChain(homePaths(home).shares, chainId, address);
}
