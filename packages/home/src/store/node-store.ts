/**
 * Stores in directories of the file system. This file puts together the log, the lock, node:fs and
 * the system's randomness.
 */

import { randomBytes } from 'node:crypto';
import nodeFs, { constants } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isProblem, Problem } from '@quorumsign/base';
import type { DurableLog, LogRecord, StoreIdentity } from './durable-log.js';
import { readLog, type StoreInspection } from './inspection.js';
import type { LogOptions } from './limits.js';
import { createLog, type OpenOptions, openLog } from './log-opening.js';
import { NodeDirectory, NodeReader, syncDirectory } from './node-directory.js';
import { translateError } from './node-errors.js';
import type { NodeFileSystem, SyncMode } from './node-file-system.js';
import { lockDirectory } from './node-lock.js';
import { STORE_ID_BYTES } from './segment-header.js';
import { listSegments } from './segment-name.js';

/** What a store needs from outside; each has a default. */
export interface NodeStoreDeps {
  /** Default node:fs. */
  readonly fs?: NodeFileSystem;
  /** Source of the store id. Default node:crypto. */
  readonly randomBytes?: (lengthBytes: number) => Uint8Array;
  /** Default `dsync` on Linux, `fdatasync` elsewhere. */
  readonly syncMode?: SyncMode;
}

/**
 * Creates a store with a new random store id, and with `initialRecords` as its first snapshot. On
 * return the store is durable, and so are the directories that were created for it. A crash before
 * that leaves no store, and the caller may call this again.
 *
 * @param directory - created with mode 0700 if missing
 * @throws Problem `STORE_EXISTS`, `STORE_LOCKED`, `STORE_FULL`, `STORE_SYNC_FAILED`, `STORE_IO`,
 *   `STORE_LIMIT`
 */
export async function createStore(
  directory: string,
  identity: StoreIdentity,
  initialRecords: readonly LogRecord[],
  deps: NodeStoreDeps & LogOptions = {},
): Promise<void> {
  const path = resolve(directory);
  const fs = deps.fs ?? nodeFs;
  await makeDirectory(fs, path);
  const locked = await openDirectory(path, deps);
  try {
    const storeId = (deps.randomBytes ?? randomBytes)(STORE_ID_BYTES);
    await createLog(locked, { ...deps, identity, storeId, records: initialRecords });
  } finally {
    await locked.close();
  }
}

/**
 * Locks, recovers and opens a store. On return, everything that was recovered has been written and
 * synced again.
 *
 * @throws Problem `store` any code but `STORE_EXISTS` and `STORE_CLOSED`
 */
export async function openStore(
  directory: string,
  identity: StoreIdentity,
  options: OpenOptions = {},
  deps: NodeStoreDeps = {},
): Promise<DurableLog> {
  const path = resolve(directory);
  // Checked before locking, so that a mistyped path does not get a lock file.
  const files = await new NodeReader(path, deps.fs ?? nodeFs).list();
  if (listSegments(files).length === 0) throw new Problem('STORE_MISSING', `there is no store in ${path}`);
  const locked = await openDirectory(path, deps);
  try {
    return await openLog(locked, identity, options);
  } catch (error) {
    await locked.close();
    throw error;
  }
}

/** Whether a folder has a store. After an interrupted {@link createStore} it has none. */
export async function hasStore(directory: string, deps: Pick<NodeStoreDeps, 'fs'> = {}): Promise<boolean> {
  try {
    return listSegments(await new NodeReader(resolve(directory), deps.fs ?? nodeFs).list()).length > 0;
  } catch (error) {
    if (isProblem(error, 'STORE_MISSING')) return false;
    throw error;
  }
}

/**
 * Reads a store for inspection. Takes no lock and writes nothing. The store may be in use; then the
 * last batch may look torn.
 *
 * @throws Problem `STORE_MISSING`, `STORE_VERSION`, `STORE_DAMAGED`, `STORE_IO`
 */
export function readStore(directory: string, deps: Pick<NodeStoreDeps, 'fs'> = {}): Promise<StoreInspection> {
  return readLog(new NodeReader(resolve(directory), deps.fs ?? nodeFs));
}

async function openDirectory(path: string, deps: NodeStoreDeps): Promise<NodeDirectory> {
  const fs = deps.fs ?? nodeFs;
  const syncMode = deps.syncMode ?? defaultSyncMode();
  return new NodeDirectory(path, fs, await lockDirectory(fs, path), syncMode);
}

/**
 * On macOS only a sync call reaches the medium, because libuv makes it `F_FULLFSYNC`. Other systems
 * may lack the flag.
 */
function defaultSyncMode(): SyncMode {
  return process.platform === 'linux' && constants.O_DSYNC !== undefined ? 'dsync' : 'fdatasync';
}

async function makeDirectory(fs: NodeFileSystem, path: string): Promise<void> {
  let first: string | undefined;
  try {
    first = await fs.promises.mkdir(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw translateError(error, 'create', path);
  }
  if (first === undefined) return;
  // Each new directory is a name in its parent. The name is durable only when the parent is synced.
  for (let made = path; ; made = dirname(made)) {
    await syncDirectory(fs, dirname(made));
    if (made === first || made === dirname(made)) return;
  }
}
