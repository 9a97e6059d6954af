/**
 * Puts a new store in the place of one that must not be used again. Only an operator asks for this.
 */

import nodeFs from 'node:fs';
import { readdir, readlink, realpath, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { errnoOf, isMissing, Problem } from '@quorumsign/base';
import type { LogRecord, StoreIdentity } from './durable-log.js';
import { syncDirectory } from './node-directory.js';
import { translateError } from './node-errors.js';
import { lockDirectory } from './node-lock.js';
import { createStore } from './node-store.js';

const RETIRED = '.retired-';
const RETIRED_MAX = 1000;

/**
 * Creates a new store, with a store id of its own, where another store was or should have been. The
 * old store is kept beside it, so that people can look at it. A crash on the way leaves the old
 * store, no store, or the new one. Then this must be called again.
 *
 * Both stores are on the volume of the old one. If `directory` is a link, the folder behind the
 * link is replaced. A mount point cannot be renamed. It is refused before anything is changed.
 *
 * @param directory - of the store, or a link to it
 * @param newRecords - called after the old store is locked, so that nobody writes to it any more
 * @returns where the old store is now; undefined if there was none
 * @throws Problem `STORE_LOCKED`, `STORE_PLACE`, `STORE_FULL`, `STORE_SYNC_FAILED`, `STORE_IO`;
 *   any error of `newRecords`, and then nothing was changed
 */
export async function replaceStore(
  directory: string,
  identity: StoreIdentity,
  newRecords: () => Promise<readonly LogRecord[]>,
): Promise<string | undefined> {
  const path = await findPlace(resolve(directory));
  const making = `${path}.new`;
  const lock = (await isThere(path)) ? await lockDirectory(nodeFs, path) : undefined;
  try {
    const records = await newRecords();
    return await replace(path, making, lock !== undefined, () => createStore(making, identity, records));
  } finally {
    await lock?.close();
  }
}

/**
 * The folders in which {@link replaceStore} has kept the earlier stores of this place.
 *
 * @throws Problem `STORE_PLACE`, `STORE_IO`
 */
export async function retiredStores(directory: string): Promise<string[]> {
  return await retiredBeside(await findPlace(resolve(directory)));
}

async function retiredBeside(path: string): Promise<string[]> {
  const names = await readdir(dirname(path)).catch((error: unknown) => {
    throw translateError(error, 'open', dirname(path));
  });
  const prefix = `${basename(path)}${RETIRED}`;
  return names
    .filter((name) => name.startsWith(prefix) && /^[0-9]+$/.test(name.slice(prefix.length)))
    .map((name) => join(dirname(path), name));
}

/** @param isOld - there is a store in this place already */
async function replace(
  path: string,
  making: string,
  isOld: boolean,
  create: () => Promise<void>,
): Promise<string | undefined> {
  try {
    await rm(making, { recursive: true, force: true });
    await create();
    const retired = isOld ? await freeName(path) : undefined;
    if (retired !== undefined) await retire(path, retired);
    await rename(making, path);
    await syncDirectory(nodeFs, dirname(path));
    return retired;
  } catch (error) {
    throw translateError(error, 'rename', path);
  }
}

/** The folder itself, after following links. @throws Problem `STORE_PLACE` */
async function findPlace(directory: string): Promise<string> {
  if (!(await isThere(directory))) {
    const link = await readlink(directory).catch(() => undefined);
    if (link === undefined) return directory;
    // A crash between the two renames leaves no store behind the link. The retired one shows that
    // the volume is there.
    const target = resolve(await realpath(dirname(directory)), link);
    if ((await isThere(dirname(target))) && (await retiredBeside(target)).length > 0) return target;
    // The link's volume is missing. A new store in place of the link would be on another volume,
    // and the old store could come back with its own volume.
    throw new Problem(
      'STORE_PLACE',
      `${directory} is a link that leads nowhere, so it cannot be renamed; nothing was changed. Mount its volume; only if that is gone for good, remove the link`,
    );
  }
  const path = await realpath(directory);
  const [own, parent] = await Promise.all([stat(path), stat(dirname(path))]);
  if (own.dev !== parent.dev) throw mountPoint(path);
  return path;
}

async function retire(path: string, name: string): Promise<void> {
  try {
    await rename(path, name);
  } catch (error) {
    if (errnoOf(error) !== 'EBUSY' && errnoOf(error) !== 'EXDEV') throw error;
    // A folder of the same device may be mounted here. Until the rename fails, it looks like any
    // other folder.
    await rm(`${path}.new`, { recursive: true, force: true });
    throw mountPoint(path, error);
  }
}

function mountPoint(directory: string, cause?: unknown): Problem {
  const text = `${directory} is a mount point, so it cannot be renamed; nothing was changed. Mount the volume at the directory above, or elsewhere with the store as a directory in it and a link to that here. The directory above the store must belong to the user of the cosigner`;
  return new Problem('STORE_PLACE', text, { cause });
}

async function freeName(path: string): Promise<string> {
  for (let number = 1; number <= RETIRED_MAX; number++) {
    const name = `${path}${RETIRED}${number}`;
    if (!(await isThere(name))) return name;
  }
  throw new Error(`expected fewer than ${RETIRED_MAX} retired stores beside ${path}`);
}

async function isThere(path: string): Promise<boolean> {
  try {
    await stat(path);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw translateError(error, 'open', path);
  }
}
