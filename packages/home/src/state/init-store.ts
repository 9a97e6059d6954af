/** Makes the first store of a home, with the floors of its quorumsign.yaml. */

import type { MarkRecord } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/assert-not-root.js';
import { loadConfig } from '../config/load-config.js';
import type { HomeContext } from '../context.js';
import { assertFirstEpoch, firstMarks, firstRecords } from './first-store.js';
import { createHomeStore } from './offline-store.js';

export interface InitStoreRequest {
  readonly home: string;
  /** The keys of the chains without a floor have never signed. */
  readonly neverSigned: boolean;
}

/** @throws Problem `USAGE`, `CHAIN_FLOOR_MISSING`; StoreError `STORE_EXISTS` */
export async function initStore(
  context: Pick<HomeContext, 'now'>,
  { home, neverSigned }: InitStoreRequest,
): Promise<{ cosigner: string; marks: readonly MarkRecord[] }> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertFirstEpoch(home);
  const marks = firstMarks(config, context.now(), neverSigned);
  await createHomeStore(home, config, firstRecords(config, context.now(), neverSigned));
  return { cosigner: config.cosigner, marks };
}
