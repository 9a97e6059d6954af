/**
 * Writes the folder that `--out` names. Everything first goes into a new folder beside it. The new
 * folder gets the final name only when it is complete. So nothing is ever overwritten, and a
 * failure leaves nothing behind. Such folders hold keys, so Git is told to leave each out, wherever it lies.
 */

import { lstat, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { errnoOf, Problem } from '@quorumsign/base';
import type { HomeContext } from '../context.js';
import { keepOutOfGit } from '../files/git-ignore.js';
import { makePrivateFolder, syncFolder } from '../files/private-file.js';

/**
 * Checks that nothing would be overwritten. `writeFreshFolder` checks this again at the end.
 *
 * @throws Problem `WOULD_OVERWRITE` if there is anything but an empty folder; `FILE` if this
 *   cannot be read
 */
export async function assertNothingThere(out: string): Promise<void> {
  const found: readonly string[] = await readdir(out).catch(async (error: unknown): Promise<string[]> => {
    const errno = errnoOf(error);
    if (errno === 'ENOENT') return [];
    // The path itself may be a file, or a folder above it may be one. Only in the first case would
    // something be overwritten.
    const isThere = errno === 'ENOTDIR' && (await lstat(out).catch(() => undefined)) !== undefined;
    if (isThere) throw new Problem('WOULD_OVERWRITE', `${out} exists`, { cause: error });
    throw outError(out, error);
  });
  if (found.length > 0) throw new Problem('WOULD_OVERWRITE', `${out} exists`);
}

/**
 * @param fill - writes into the folder that will get the final name
 * @param undo - is called if the folder does not get that name. After any later failure, it is there and complete
 * @throws Problem `WOULD_OVERWRITE`, `FILE`, `KEY_FILE_UNUSABLE`; any error of `fill`
 */
export async function writeFreshFolder(
  folder: string,
  context: HomeContext,
  fill: (building: string) => Promise<void>,
  undo?: () => Promise<void>,
): Promise<void> {
  const out = resolve(folder);
  let building: string | undefined;
  try {
    await assertNothingThere(out);
    building = await makeBeside(out, context);
    // It comes first, because a killed run leaves the folder behind.
    await keepOutOfGit(building);
    await fill(building);
    await assertNothingThere(out);
    await rmdir(out).catch(() => undefined); // Removes an empty folder. If it is not empty, `rename` fails.
    await rename(building, out).catch((error: unknown) => {
      // Another process was faster: there is now a file, or a folder that is not empty.
      const isThere = ['EEXIST', 'ENOTEMPTY', 'ENOTDIR'].includes(errnoOf(error) ?? '');
      throw isThere ? new Problem('WOULD_OVERWRITE', `${out} exists`, { cause: error }) : outError(out, error);
    });
  } catch (error) {
    if (building !== undefined) await rm(building, { recursive: true, force: true });
    await undo?.();
    throw error;
  }
  // A loss of power could bring back the temporary name, and the next run would delete the keys under it.
  await syncFolder(dirname(out));
  // No run has finished with these, so nothing uses the keys or shares in them.
  for (const left of await unfinishedFolders(out)) await rm(left, { recursive: true, force: true });
}

/** Tries the first step of `writeFreshFolder`, and undoes it. @throws Problem `FILE` */
export async function assertMakeable(out: string, context: HomeContext): Promise<void> {
  await rmdir(await makeBeside(out, context));
}

async function makeBeside(out: string, context: HomeContext): Promise<string> {
  const building = `${out}.${Buffer.from(context.randomBytes(6)).toString('hex')}.tmp`;
  await makePrivateFolder(building).catch(async (error: unknown) => {
    await rmdir(building).catch(() => undefined); // It is there if only the sync has failed.
    throw outError(out, error);
  });
  return building;
}

/** The folders that runs for the absolute path `out` have left because they were killed. */
export async function unfinishedFolders(out: string): Promise<string[]> {
  const names: readonly string[] = await readdir(dirname(out)).catch(() => []);
  return names
    .filter((name) => /^(.*)\.[0-9a-f]{12}\.tmp$/.exec(name)?.[1] === basename(out))
    .map((name) => join(dirname(out), name));
}

/**
 * The error if the `--out` folder cannot be read or made. It shows the path that the operator
 * typed, not a temporary name.
 */
function outError(out: string, cause: unknown): Problem {
  const problem = `this directory cannot be made: ${outProblem(errnoOf(cause) ?? String(cause))}, or choose another --out; nothing was written`;
  return new Problem('FILE', problem, { place: out, cause });
}

function outProblem(errno: string): string {
  switch (errno) {
    case 'EACCES':
    case 'EPERM':
      return `no permission (${errno}); check owner and mode of it and of the directory around it`;
    case 'ENOTDIR':
      return 'a file in the place of a directory above it; check the path';
    case 'EROFS':
      return 'a file system that is mounted read-only; mount it otherwise';
    case 'ENOSPC':
    case 'EDQUOT':
      return `no space left (${errno}); make room`;
    default:
      return `${errno}; check the path`;
  }
}
