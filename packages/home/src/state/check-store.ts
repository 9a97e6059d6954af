/**
 * Checks the store of a home in the same way as opening it would, but does not take its lock. So
 * the store may be in use.
 */

import { foldRecords } from '@quorumsign/core';
import type { StoreIdentity } from '../store/durable-log.js';
import { StoreError } from '../store/errors.js';
import { readStore } from '../store/node-store.js';

/**
 * @throws StoreError `STORE_MISSING`, `STORE_VERSION`, `STORE_DAMAGED`, `STORE_FOREIGN`,
 *   `STORE_IO`; Error if records contradict each other
 */
export async function checkStore(directory: string, owner: StoreIdentity): Promise<void> {
  const { identity, records } = await readStore(directory);
  for (const field of ['cluster', 'cosigner'] as const) {
    if (identity[field] === owner[field]) continue;
    throw new StoreError({ code: 'STORE_FOREIGN', field, expected: owner[field], found: identity[field] });
  }
  foldRecords(records);
}
