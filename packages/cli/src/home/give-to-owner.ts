/**
 * Root may make files in the home of a cosigner that runs as another user. They are given to the
 * owner of the home. Any other user keeps them: in Kubernetes, the home belongs to root, and the
 * cosigner writes there by its group.
 */

import { lchown, lstat, readdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { CliError } from '../errors.js';

/**
 * Gives a folder and everything in it to the owner of the home. They have modes 0700 and 0600, so the
 * cosigner could not use them otherwise.
 *
 * @throws CliError `FILE`
 */
export async function giveToOwnerOf(home: string, path: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  let folder = path;
  try {
    folder = await realpath(path); // A link has its own owner.
    const { uid, gid } = await lstat(home);
    await give(folder, uid, gid);
  } catch (error) {
    const problem = `expected to give it to the owner of ${home}, found ${error instanceof Error ? error.message : String(error)}; run: chown -R --reference='${home}' '${folder}'`;
    throw new CliError({ code: 'FILE', path: folder, problem }, { cause: error });
  }
}

/** A link inside the folder is not followed. It could lead anywhere. */
async function give(path: string, uid: number, gid: number): Promise<void> {
  const found = await lstat(path);
  if (found.isDirectory()) for (const name of await readdir(path)) await give(join(path, name), uid, gid);
  if (found.uid !== uid) await lchown(path, uid, gid);
}
