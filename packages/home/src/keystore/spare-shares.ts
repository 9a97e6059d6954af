/** Makes the spares of `key-records.ts`, keeps them equal to their shares, and destroys them. */

import { dirname, extname, join } from 'node:path';
import type { GroupPublic } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { addressIn } from './disk-shares.js';
import { KeystoreError } from './errors.js';
import { type KeyRecord, listKeyRecords, recordPath } from './key-records.js';
import {
  isThere,
  readKeyFile,
  removePrivate,
  renamePrivate,
  replacePrivateFile,
  replacePrivateFolder,
  UNFINISHED,
} from './private-file.js';
import { chainFileName } from './share-files.js';
import { type EpochName, SHARE_FILES, shareSetFolder } from './share-sets.js';
import { addressOf } from './validator-key.js';

/** Where the files of one share are. */
export interface SharePlace {
  readonly folder: string;
  readonly keyId: string;
}

export interface OpenedKey {
  /** Of a chain, or of its next key. */
  readonly chainId: string;
  readonly group: GroupPublic;
  readonly transcript?: Uint8Array | undefined;
}

/**
 * Gives a spare to each key that may have had a predecessor. Release 0.2.0 leaves no trace of a
 * finished rotation among the shares, so that includes every key which the cosigners made together.
 *
 * @param keys - just opened or written, so that a damaged file never replaces a good spare
 * @throws KeystoreError
 */
export async function keepSpares(directory: string, epoch: EpochName, keys: readonly OpenedKey[]): Promise<void> {
  const folder = shareSetFolder(directory, epoch);
  const records = [...(await listKeyRecords(directory)), ...(await listKeyRecords(folder))];
  for (const { chainId: keyId, group, transcript } of keys) {
    const [chainId, address] = [chainOfKeyId(keyId), addressOf(group.groupKey)];
    const role = keyId === chainId ? 'key' : 'next';
    if (role === 'key' && transcript === undefined && !records.some((each) => each.chainId === chainId)) continue;
    if ((await addressIn(folder, keyId)) !== address) continue;
    const spare = { folder: recordPath(folder, { chainId, address, role }), keyId: chainId };
    await ((await isThere(spare.folder))
      ? copyShareOver({ folder, keyId }, spare)
      : makeSpare({ folder, keyId }, address, role));
  }
}

/** The spare appears whole or not at all. One that is there stays as it is. @throws KeystoreError */
export async function makeSpare(from: SharePlace, address: string, role: KeyRecord['role']): Promise<void> {
  const chainId = chainOfKeyId(from.keyId);
  const path = recordPath(from.folder, { chainId, address, role });
  if (await isThere(path)) return;
  await replacePrivateFolder(path, (folder) => copyShareOver(from, { folder, keyId: chainId }));
}

/** The public part comes last. So after a crash the target still shows that it needs this. */
export async function copyShareOver(from: SharePlace, to: SharePlace): Promise<void> {
  for (const kind of SHARE_FILES) {
    const [source, target] = [fileAt(from, kind), fileAt(to, kind)];
    if (await isThere(source)) {
      const content = await readKeyFile(source, kind !== 'json');
      if (!(await readIfUsable(target))?.equals(content)) await replacePrivateFile(target, content);
    } else if (await isThere(target)) await removePrivate([target]);
  }
}

export function fileAt({ folder, keyId }: SharePlace, kind: string): string {
  return join(folder, `${chainFileName(keyId)}.${kind}`);
}

/** For each share file, the files of spares with the same content. @throws KeystoreError */
export async function findSpareFiles(files: readonly string[]): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>();
  for (const folder of new Set(files.map((file) => dirname(file)))) {
    // A running cosigner may have ended this epoch.
    if (!(await isThere(folder))) continue;
    for (const { chainId, role, path } of await listKeyRecords(folder)) {
      if (role === 'removed') continue;
      for (const file of files.filter((each) => each.startsWith(join(folder, chainFileName(chainId))))) {
        const spare = fileAt({ folder: path, keyId: chainId }, extname(file).slice(1));
        const content = await readIfUsable(spare);
        if (content && (await readIfUsable(file))?.equals(content))
          found.set(file, [...(found.get(file) ?? []), spare]);
      }
    }
  }
  return found;
}

/** It loses its name first, so that half a spare is never put in place of a share. @throws KeystoreError */
export async function removeSpare({ path }: KeyRecord): Promise<void> {
  await removePrivate([`${path}${UNFINISHED}`]);
  await renamePrivate(path, `${path}${UNFINISHED}`);
  await removePrivate([`${path}${UNFINISHED}`]);
}

async function readIfUsable(file: string): Promise<Buffer | undefined> {
  try {
    return await readKeyFile(file, false);
  } catch (error) {
    if (error instanceof KeystoreError) return undefined;
    throw error;
  }
}
