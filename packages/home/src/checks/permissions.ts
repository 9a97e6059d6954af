/** Who may read and write the files of a home. */

import { existsSync } from 'node:fs';
import { chmod, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { isProblem, messageOf, usageError } from '@quorumsign/base';
import { isFileOpenToOthers } from '@quorumsign/net/pki';
import { homePaths } from '../home-paths.js';

/**
 * Root must not write in the home of a cosigner that runs as another user. The cosigner
 * could not read the new files. And by a link in the home, that user could lead root to any file of
 * the machine.
 *
 * Any other user may write there: in Kubernetes, the home belongs to root, and the cosigner writes
 * by its group.
 *
 * @throws Problem `USAGE` if this is root, and the home belongs to somebody else
 */
export async function assertNotRootIn(home: string): Promise<void> {
  if (process.getuid?.() !== 0 || !existsSync(home)) return;
  const { uid } = await stat(home);
  if (uid === 0) return;
  throw usageError(
    `this runs as root, but ${home} belongs to user ${uid}; nothing was changed. Run it as that user: sudo -u '#${uid}' quorumsign …, or in its container`,
  );
}

/** Whoever can write the home or its quorumsign.yaml can have the key shares encrypted to a key of their own. */
async function writableByOthers(home: string): Promise<{ readonly path: string; readonly mode: number }[]> {
  const found = [];
  for (const path of [home, homePaths(home).config]) {
    const stats = await stat(path);
    if (await isFileOpenToOthers(path, stats, 'public')) found.push({ path, mode: stats.mode & 0o7777 });
  }
  return found;
}

/**
 * A mode that cannot be changed stops no start: a volume of a container may belong to root and be open to all, and
 * nobody else reaches it.
 *
 * @returns warnings for the log, which is the only trace of a mode that was changed
 */
export async function closeToOthers(home: string): Promise<string[]> {
  const found = await writableByOthers(home);
  for (const { path, mode } of found) await chmod(path, mode & ~0o022).catch(() => {});
  return [
    ...found.map(({ path }) => `other users could write ${path}. Check keys.backup and keys.passphraseCommand`),
    ...(await writableWarnings(home)),
  ];
}

export async function writableWarnings(home: string): Promise<string[]> {
  return (await writableByOthers(home)).map(
    ({ path, mode }) =>
      `${path}: its mode is 0${(mode & 0o777).toString(8)}; anyone but its owner who can write here can redirect this cosigner; run: chmod go-w '${path}'`,
  );
}

interface OpenFile {
  readonly file: string;
  readonly mode: string;
}

/**
 * Merges errors about secrets that others can read into one message for each folder. Such errors
 * usually come together, after a copy that lost the modes.
 *
 * @returns the messages, in order and without repetition
 */
export function messagesOf(errors: readonly unknown[]): string[] {
  const folders = new Map<string, OpenFile[]>();
  for (const open of errors.map(openFileOf)) {
    if (open === undefined) continue;
    const folder = dirname(open.file);
    const files = folders.get(folder) ?? [];
    if (!files.some(({ file }) => file === open.file)) files.push(open);
    folders.set(folder, files);
  }
  const messages = errors.map((error) => {
    const file = openFileOf(error)?.file;
    const folder = file === undefined ? '' : dirname(file);
    const files = folders.get(folder) ?? [];
    if (files.length > 1) return describeFolder(folder, files);
    return messageOf(error);
  });
  return [...new Set(messages)];
}

/** Only files count. An error about a folder itself is not merged. */
function openFileOf(error: unknown): OpenFile | undefined {
  if (!isProblem(error, 'KEY_FILE_PERMISSIONS', 'KEY_PERMISSIONS')) return undefined;
  const { place, mode } = error.facts;
  return place === undefined || mode === undefined ? undefined : { file: place, mode };
}

function describeFolder(folder: string, files: readonly OpenFile[]): string {
  const found = files.map(({ file, mode }) => `${basename(file)} ${mode}`).join(', ');
  const paths = files.map(({ file }) => `'${file}'`).join(' ');
  return `KEY_FILE_PERMISSIONS: ${folder}: its secrets are open to other users (${found}); run: chmod 600 ${paths}`;
}
