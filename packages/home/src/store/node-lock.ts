/**
 * The lock that allows a store to be open only once.
 *
 * It is a kernel lock on an open file description (`F_OFD_SETLK` on Linux, `flock` on macOS). It
 * ends with the process, however the process ends. So no stale lock stays behind. It also refuses a
 * second opening in the same process, which a classic POSIX lock would allow. Node has no call for
 * it, so this uses a native package. The package is loaded only when a store is opened.
 */
/// <reference path="./fs-native-extensions.d.ts" />

import { existsSync, promises } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { errnoOf, Problem } from '@quorumsign/base';
import { translateError } from './node-errors.js';
import type { NodeFileSystem } from './node-file-system.js';
import { LOCK_FILE } from './segment-name.js';

/**
 * Locks a directory until the returned handle is closed.
 *
 * @throws Problem `STORE_LOCKED`, `STORE_PLATFORM`, `STORE_IO`
 */
export async function lockDirectory(fs: Pick<NodeFileSystem, 'promises'>, directory: string): Promise<FileHandle> {
  const tryLock = await loadLock();
  const path = join(directory, LOCK_FILE);
  let handle: FileHandle | undefined;
  try {
    handle = await fs.promises.open(path, 'a+', 0o600);
    if (tryLock(handle.fd) && (await isAt(fs, path, handle))) return handle;
  } catch (error) {
    await handle?.close();
    throw translateError(error, 'lock', path);
  }
  await handle.close();
  throw new Problem('STORE_LOCKED', `${directory} is held by another process`);
}

/** The same lock for a directory that is no store, and keeps no file of it. @throws as `lockDirectory` */
export async function whileLocked<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const handle = await lockDirectory({ promises }, directory);
  try {
    return await work();
  } finally {
    await promises.rm(join(directory, LOCK_FILE), { force: true }).finally(() => handle.close());
  }
}

/**
 * Checks that stores can be locked on this machine. It takes no lock.
 *
 * @throws Problem `STORE_PLATFORM`
 */
export async function checkLockLoads(): Promise<void> {
  await loadLock();
}

/** Tries the package itself: a list of platforms would refuse some on which its build loads. */
async function loadLock(): Promise<(fd: number) => boolean> {
  try {
    return (await import('fs-native-extensions')).tryLock;
  } catch (cause) {
    // By this file the package decides that it needs a build for musl, and it has none.
    const libc = existsSync('/etc/alpine-release') ? '-musl' : '';
    const platform = `${process.platform}-${process.arch}${libc}`;
    throw new Problem(
      'STORE_PLATFORM',
      `the lock that keeps a cosigner from running twice does not load on this ${platform} machine (${errnoOf(cause) ?? String(cause)})`,
      { cause },
    );
  }
}

/**
 * Whether a path still leads to an open file. The store may have been removed or replaced since the
 * file was opened. The lock would then be that of another store.
 */
export async function isAt(fs: Pick<NodeFileSystem, 'promises'>, path: string, handle: FileHandle): Promise<boolean> {
  try {
    const [opened, found] = await Promise.all([handle.stat(), fs.promises.stat(path)]);
    return opened.ino === found.ino && opened.dev === found.dev;
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return false;
    throw error;
  }
}
