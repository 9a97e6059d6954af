/**
 * Up to release 0.4.0, `cluster apply` has written the keys in `offline/` in the clear, and the name of a backup
 * key did not have its public key. Such keys still work, and the next `cluster apply` seals them.
 */

import { lstat, readdir, realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { removePrivate, renamePrivate } from '../files/private-file.js';
import { type OfflineSeal, parseBackupKey, readKeyText, replaceOfflineKey } from '../keystore/offline-key.js';

/** `offline` may name a whole stick. */
const FILES_MAX = 1000;

/** Under any name, such as that of a copy. Never rejects. */
export async function filesWithClearKeys(offline: string): Promise<string[]> {
  const found: string[] = [];
  for (const name of (await readdir(offline, { recursive: true }).catch(() => [])).sort().slice(0, FILES_MAX)) {
    const file = join(offline, name);
    const isFile = (await stat(file).catch(() => undefined))?.isFile();
    if (isFile && (await readKeyText(file).catch(() => '')).includes('AGE-SECRET-KEY-1')) found.push(file);
  }
  return found;
}

/** @throws Problem `key` */
export async function recipientOfClearKey(file: string): Promise<string> {
  return (await parseBackupKey(file, await readKeyText(file))).recipient;
}

/**
 * A killed run leaves the key in the clear, sealed, or both. The next one seals it again.
 *
 * @param to - the name that the sealed key has today
 * @returns the key
 */
export async function sealClearKey(file: string, to: string, seal: OfflineSeal): Promise<string> {
  const text = await readKeyText(file);
  // A link may lead to a stick. The key is sealed there, and gets no copy on this computer.
  const isLink = (await lstat(file)).isSymbolicLink();
  await replaceOfflineKey(isLink ? await realpath(file) : to, text, seal);
  if (to !== file) await (isLink ? renamePrivate(file, to) : removePrivate([file]));
  return text;
}
