/** Reads the sign state of a home. It takes no lock, so the cosigner may be running. */

import { Admission, fencedMessage, foldRecords } from '@quorumsign/core';
import type { Step } from '@quorumsign/sign-state';
import { assertHome } from '../config/assert-home.js';
import { publicStoreName } from '../hashes.js';
import { homePaths } from '../home-paths.js';
import type { StoreIdentity } from '../store/durable-log.js';
import { readStore } from '../store/node-store.js';
import { checkOwner } from '../store/recovery.js';

/** Heights and counts are decimal strings. */
export interface StoredState {
  readonly position: { readonly store: string; readonly batches: string };
  readonly marks: readonly {
    readonly chainId: string;
    readonly height: string;
    readonly round: number;
    readonly step: Step;
  }[];
  /** The chains that wait for `resume`. */
  readonly holds: readonly { readonly chainId: string; readonly cause: string }[];
}

/** @throws Problem `FILE`, `store` */
export async function readState(home: string): Promise<StoredState> {
  // If the folder is no home, the operator needs the right folder, not a new store.
  await assertHome(home);
  const store = await readStore(homePaths(home).store);
  const restored = foldRecords(store.records);
  const holds = [...(restored.chainRecords ?? [])].flatMap(([chainId, { hold, entry }]) =>
    hold === undefined || entry === 'gone' ? [] : { chainId, cause: hold },
  );
  const marks = restored.marks.map(({ chainId, height, round, step }) => ({
    chainId,
    height: height.toString(),
    round,
    step,
  }));
  const position = { store: publicStoreName(store.position.storeId), batches: store.position.batches.toString() };
  return { position, marks, holds };
}

/**
 * Checks the store of a home in the same way as opening it would, but does not take its lock. So
 * the store may be in use.
 *
 * @throws Problem `STORE_MISSING`, `STORE_VERSION`, `STORE_DAMAGED`, `STORE_FOREIGN`,
 *   `STORE_IO`; Error if records contradict each other, or the other cosigners have refused the store
 */
export async function checkStore(directory: string, owner: StoreIdentity): Promise<void> {
  const { identity, records } = await readStore(directory);
  checkOwner(identity, owner);
  const { admission, refusal } = foldRecords(records);
  if (admission === Admission.REFUSED) throw new Error(fencedMessage(owner.cosigner, refusal));
}
