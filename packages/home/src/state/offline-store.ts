/**
 * The only file that makes, replaces or edits the store of a home while no cosigner runs there.
 * Whoever can write a store can lower what a cosigner remembers. So the records come from the pure
 * rules of `@quorumsign/core`, and every way to the disk passes here.
 */

import { rm } from 'node:fs/promises';
import { assertKnownRecords, type CoreRecord, foldRecords, type RestoredStore } from '@quorumsign/core';
import { assertPlaceForStore } from '../checks/file-system.js';
import { homePaths } from '../home-paths.js';
import type { StoreIdentity } from '../store/durable-log.js';
import { createStore, openStore } from '../store/node-store.js';
import { replaceStore } from '../store/replace-store.js';
import { assertStopped } from './assert-stopped.js';

/**
 * Makes the store of a home that has none.
 *
 * @param isForCopying - the home is to run elsewhere, so any file system will do
 * @returns a function that removes it again, for a first start that fails before it has signed
 * @throws Problem `STORE_EXISTS`, `STORE_LOCKED`, …; Problem `REFUSED`
 */
export async function createHomeStore(
  home: string,
  { cluster, cosigner }: StoreIdentity,
  records: readonly CoreRecord[],
  { isForCopying = false }: { readonly isForCopying?: boolean } = {},
): Promise<() => Promise<void>> {
  const { store } = homePaths(home);
  if (!isForCopying) await assertPlaceForStore(home);
  await assertStopped(home);
  await createStore(store, { cluster, cosigner }, records);
  return () => rm(store, { recursive: true });
}

/**
 * Puts a new store in the place of the old one, which is kept beside it.
 *
 * @param newRecords - called while the old store is locked
 * @returns where the old store is now; undefined if there was none
 * @throws Problem `store`; any error of `newRecords`, and then nothing was changed
 */
export async function replaceHomeStore(
  home: string,
  { cluster, cosigner }: StoreIdentity,
  newRecords: () => Promise<readonly CoreRecord[]>,
): Promise<string | undefined> {
  await assertPlaceForStore(home);
  await assertStopped(home);
  return await replaceStore(homePaths(home).store, { cluster, cosigner }, newRecords);
}

/**
 * Holds the lock of the store while `use` runs, so that no cosigner starts here.
 *
 * @param use - gets what the store has, and a function that adds records durably, all or none
 * @throws Problem `STORE_LOCKED` while the cosigner runs, …; and what `use` throws
 */
export async function editHomeStore<T>(
  home: string,
  { cluster, cosigner }: StoreIdentity,
  use: (restored: RestoredStore, append: (records: readonly CoreRecord[]) => Promise<void>) => Promise<T>,
): Promise<T> {
  // Its store may have been removed, and then no lock shows it.
  await assertStopped(home);
  const store = await openStore(homePaths(home).store, { cluster, cosigner }, { check: assertKnownRecords });
  try {
    return await use(foldRecords(store.recovered.records), async (records) => {
      await store.append(records);
    });
  } finally {
    await store.close();
  }
}
