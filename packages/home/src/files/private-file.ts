/**
 * Files that only their owner may read. A file is written completely or not at all. A file that
 * others can read is refused.
 */

import { randomBytes } from 'node:crypto';
import type { Stats } from 'node:fs';
import { link, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { asUtf8, errnoOf, isMissing, isProblem, Problem, readInput } from '@quorumsign/base';
import { type FileKind, isFileOpenToOthers } from '@quorumsign/net/pki';
import { malformed } from './problems.js';

/** How the name of a file or folder ends before it is complete. */
export const UNFINISHED = '.tmp';
/** Only the names that `writeAndPlace` makes, so that no file of the operator is taken for one. */
const TEMPORARY = /^(.+)\.[0-9a-f]{12}\.tmp$/;
/** Largest key file that is read, bytes. */
export const KEY_FILE_BYTES_MAX = 1024 * 1024;
/**
 * The remedy if a file of a home is missing. Never the whole home: an old `store/` does not know
 * what was signed since.
 */
export const COPY_THE_FILE = 'copy this file alone, from a backup of this home; never copy store/';
/** The remedy if a file that the operator named is missing. Perhaps there is no home yet. */
export const CHECK_THE_PATH = 'check the path';

/**
 * Writes and syncs the file, with mode 0600, and its directory entry. Missing folders are created
 * with mode 0700. The file must not exist.
 *
 * @throws Problem `KEY_FILE_EXISTS`, `KEY_FILE_UNUSABLE`
 */
export async function writePrivateFile(file: string, content: Uint8Array | string): Promise<void> {
  // A link, not a rename: a link fails if the name exists.
  await writeAndPlace(file, content, link);
}

/** The same for a file that may exist. It then has either the old content or the new one. */
export async function replacePrivateFile(file: string, content: Uint8Array | string): Promise<void> {
  await writeAndPlace(file, content, rename);
}

/**
 * The same, but the old content stays unless `isGood` accepts what is read back. What a killed run has left
 * is removed, because it may be a copy of the key under another passphrase.
 */
export async function replaceCheckedFile(
  file: string,
  content: string,
  isGood: (written: Buffer) => Promise<boolean>,
): Promise<void> {
  const folder = dirname(file);
  const isLeft = (name: string): boolean => TEMPORARY.exec(name)?.[1] === basename(file);
  const names = (await isThere(folder)) ? await readFolder(folder) : [];
  await removePrivate(names.filter(isLeft).map((name) => join(folder, name)));
  await writeAndPlace(file, content, async (temporary) => {
    if (!(await isGood(await readInput(temporary, KEY_FILE_BYTES_MAX))))
      throw new Problem('KEY_FILE_UNUSABLE', 'it cannot be used (what was written does not read back)', {
        place: file,
      });
    await rename(temporary, file);
  });
}

/** The same for a file that exists. If somebody removes it meanwhile, it stays removed. */
export async function updatePrivateFile(file: string, content: Uint8Array | string): Promise<void> {
  if (!(await isThere(file))) return;
  await writeAndPlace(file, content, async (temporary) => {
    if (await isThere(file)) await rename(temporary, file);
  });
}

/** Writes a small file into a folder, and removes it. @throws Problem `KEY_FILE_UNUSABLE` */
export async function assertWritable(folder: string): Promise<void> {
  await writeAndPlace(join(folder, 'probe'), 'can be deleted\n', async () => {});
}

export async function isThere(file: string): Promise<boolean> {
  try {
    await stat(file);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw translate(file, error);
  }
}

async function writeAndPlace(
  file: string,
  content: Uint8Array | string,
  place: (temporary: string, file: string) => Promise<void>,
): Promise<void> {
  const temporary = `${file}.${randomBytes(6).toString('hex')}${UNFINISHED}`;
  try {
    await makePrivateFolder(dirname(file));
    const handle = await open(temporary, 'wx', 0o600);
    try {
      await handle.writeFile(content);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await place(temporary, file);
  } catch (error) {
    throw translate(file, error);
  } finally {
    await rm(temporary, { force: true });
  }
  await syncFolder(dirname(file));
}

/**
 * Reads a whole file, or a pipe.
 *
 * @param secret - true: refuse a file that others can read; false: refuse only a file that others
 *   can write (`isFileOpenToOthers`). A pipe is not checked, because nobody else reads it
 * @param remedy - what to do if the file is missing or empty; default {@link COPY_THE_FILE}
 * @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_MALFORMED` (empty,
 *   too large), `KEY_FILE_UNUSABLE`
 */
export async function readKeyFile(file: string, secret: boolean, remedy: string = COPY_THE_FILE): Promise<Buffer> {
  try {
    // Opens the file first and then checks the open file. So the file that is checked is the file
    // that is read.
    const content = await readInput(file, KEY_FILE_BYTES_MAX, async (found) => {
      if (found.isDirectory())
        throw new Problem('KEY_FILE_UNUSABLE', 'it cannot be used (it is a directory)', { place: file });
      if (found.isFile()) await checkAccess(file, found, secret ? 'secret' : 'public', '600');
    });
    if (content.length > KEY_FILE_BYTES_MAX) {
      const problem = `this file has more than ${KEY_FILE_BYTES_MAX} bytes, too many for a key file; check the path`;
      throw malformed(file, problem);
    }
    if (content.every(isSpace)) throw malformed(file, `this file is empty; ${remedy}`);
    return content;
  } catch (error) {
    throw translate(file, error, remedy);
  }
}

/** As {@link readKeyFile}, for text that a person or another program has saved. @returns UTF-8 */
export async function readSavedFile(file: string, secret: boolean, remedy?: string): Promise<Buffer> {
  return asUtf8(await readKeyFile(file, secret, remedy));
}

/**
 * The names in a folder of secrets.
 *
 * @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_UNUSABLE`
 */
export async function readPrivateFolder(folder: string): Promise<string[]> {
  await assertPrivateFolder(folder);
  return await readFolder(folder);
}

/** The same whatever the folder's mode is: a wrong mode must not stop the backups of a running cosigner. */
export async function readFolder(folder: string): Promise<string[]> {
  try {
    return (await readdir(folder)).sort();
  } catch (error) {
    throw translate(folder, error);
  }
}

/** @throws Problem `key` as {@link readPrivateFolder} */
export async function assertPrivateFolder(folder: string): Promise<void> {
  try {
    await checkAccess(folder, await stat(folder), 'secret', '700');
  } catch (error) {
    throw translate(folder, error);
  }
}

async function checkAccess(file: string, found: Stats, kind: FileKind, expected: string): Promise<void> {
  if (!(await isFileOpenToOthers(file, found, kind))) return;
  const mode = `0${(found.mode & 0o777).toString(8)}`;
  const text = `its mode is ${mode}, which is open to other users; run: chmod ${expected} '${file}'`;
  throw new Problem('KEY_FILE_PERMISSIONS', text, expected === '600' ? { place: file, mode } : { place: file });
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
}

/** Makes a folder, and those above it, with mode 0700, and syncs their names. @throws the error of the file system */
export async function makePrivateFolder(folder: string): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: 0o700 }).catch(async (error: unknown) => {
    if (!isMissing(error) || dirname(folder) === folder) throw error;
    // Node's recursive call reports a read-only disk or a used-up quota as ENOENT. The plain one names the cause.
    await makePrivateFolder(dirname(folder));
    await mkdir(folder, { mode: 0o700 });
    return folder;
  });
  if (first === undefined) return;
  for (let made = resolve(folder); made.startsWith(resolve(first)); made = dirname(made))
    await syncNames(dirname(made));
}

/**
 * Replaces a folder by a new one, which is complete before it gets its name.
 *
 * @param write - writes the content into the folder that it gets
 */
export async function replacePrivateFolder(folder: string, write: (building: string) => Promise<void>): Promise<void> {
  const building = `${folder}${UNFINISHED}`;
  try {
    await rm(building, { recursive: true, force: true });
    await makePrivateFolder(building);
    await write(building);
    // Before it is removed file by file, the old folder loses its name.
    const old = `${folder}.old${UNFINISHED}`;
    await rm(old, { recursive: true, force: true });
    await rename(folder, old).catch((error: unknown) => {
      if (!isMissing(error)) throw error;
    });
    await rename(building, folder);
    await rm(old, { recursive: true, force: true });
  } catch (error) {
    throw translate(folder, error);
  }
  await syncFolder(dirname(folder));
}

/** Gives a file or folder another name in the same folder. @throws Problem `key` */
export async function renamePrivate(from: string, to: string): Promise<void> {
  await rename(from, to).catch((error: unknown) => {
    throw translate(from, error);
  });
  await syncFolder(dirname(to));
}

/** Removes files and folders for good. @throws Problem `KEY_FILE_UNUSABLE` */
export async function removePrivate(paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    try {
      await rm(path, { recursive: true, force: true });
    } catch (error) {
      throw translate(path, error);
    }
  }
  for (const folder of new Set(paths.map((path) => dirname(path)))) await syncFolder(folder);
}

/** Makes the names in a folder durable. @throws Problem `KEY_FILE_UNUSABLE` */
export async function syncFolder(folder: string): Promise<void> {
  await syncNames(folder).catch((error: unknown) => {
    throw translate(folder, error);
  });
}

/** The same for a caller with errors of its own. @throws the error of the file system */
export async function syncNames(folder: string): Promise<void> {
  await using handle = await open(folder, 'r').catch((error: unknown) => {
    if (errnoOf(error) === 'EACCES') return undefined; // A folder that may only be written cannot be synced.
    throw error;
  });
  await handle?.sync();
}

/** The only place that turns errors of the file system into ours. */
function translate(file: string, error: unknown, remedy: string = COPY_THE_FILE): Problem {
  if (isProblem(error, 'key')) return error;
  const errno = errnoOf(error) ?? String(error);
  const options = { cause: error };
  if (errno === 'EEXIST')
    return new Problem('KEY_FILE_EXISTS', 'it is there already and is never overwritten', { place: file, ...options });
  if (errno === 'ENOENT')
    return new Problem('KEY_FILE_MISSING', `no such file; ${remedy}`, { place: file, ...options });
  return new Problem('KEY_FILE_UNUSABLE', `it cannot be used (${errno})`, { place: file, ...options });
}
