/** Reads the sign state of a home. It takes no lock, so the cosigner may be running. */

import { foldRecords } from '@quorumsign/core';
import type { Step } from '@quorumsign/sign-state';
import { assertHome } from '../assert-home.js';
import { publicStoreName } from '../hashes.js';
import { homePaths } from '../home-paths.js';
import { readStore } from '../store/node-store.js';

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

/** @throws Problem `FILE`; StoreError */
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
