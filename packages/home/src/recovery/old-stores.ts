/** What a home remembers before a recovery: its store, and those that earlier runs have retired. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { errnoOf, isProblem, Problem } from '@quorumsign/base';
import { foldRecords, type ReadStore } from '@quorumsign/core';
import { SignStateError } from '@quorumsign/sign-state';
import { publicStoreName } from '../hashes.js';
import { readStore } from '../store/node-store.js';
import { retiredStores } from '../store/replace-store.js';

export interface Reading {
  /** Folders that the operator gives up if they cannot be read. */
  readonly unreadable: readonly string[];
  /** Is told of each folder that is there, and does not count. */
  readonly warn: (words: string) => void;
}

/**
 * Stores that are missing, damaged or given up are left out.
 *
 * @param directory - of the current store
 * @throws Problem `FILE` if a store may be whole, and cannot be read; Problem `STORE_PLACE`
 */
export async function readOldStores(directory: string, reading: Reading): Promise<ReadStore[]> {
  const folders = await retiredStores(directory);
  const current = await readOldStore(directory, true, reading);
  const retired = await Promise.all(folders.sort().map((each) => readOldStore(each, false, reading)));
  return [current, ...retired].filter((each) => each !== undefined);
}

/** @throws as {@link readOldStores} */
export async function readOldStore(
  directory: string,
  isCurrent: boolean,
  reading: Reading,
): Promise<ReadStore | undefined> {
  try {
    const { records, position } = await readStore(directory);
    const stand = { name: publicStoreName(position.storeId), batches: position.batches };
    return { place: directory, isCurrent, stand, state: foldRecords(records) };
  } catch (error) {
    // Any other error is a bug here.
    if (!(isProblem(error, 'store', 'format') || error instanceof SignStateError)) throw error;
    const { code } = error;
    if (code === 'STORE_MISSING' && !existsSync(directory)) return undefined;
    if (code === 'STORE_MISSING' || code === 'STORE_DAMAGED' || isGivenUp(directory, reading)) {
      reading.warn(`${directory} cannot be read (${code}). What it has signed does not count.`);
      return undefined;
    }
    // Marks that exist must not get lost: not by a mode, a passing fault or an older program.
    const problem = isDenied(error.cause)
      ? 'no permission to read what this store has signed; give it to this user (chown -R)'
      : `cannot read what this store has signed (${error.message}). Try again, with the newest release that ran here. Only if that fails too, add --unreadable ${directory}. Then nothing checks the height against this store, and a change of the members that only it knows is not counted`;
    throw new Problem('FILE', `${problem}. Nothing was changed`, { place: directory, cause: error });
  }
}

export function isGivenUp(folder: string, { unreadable }: Reading): boolean {
  return unreadable.some((each) => resolve(each) === resolve(folder));
}

function isDenied(cause: unknown): boolean {
  return errnoOf(cause) === 'EACCES' || errnoOf(cause) === 'EPERM';
}
