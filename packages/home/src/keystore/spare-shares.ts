/** Makes the spares of `key-records.ts`, keeps them equal to their shares, and destroys them. */

import { dirname, extname, join } from 'node:path';
import type { GroupPublic } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';
import {
  isThere,
  readKeyFile,
  removePrivate,
  renamePrivate,
  replacePrivateFile,
  replacePrivateFolder,
  UNFINISHED,
} from '../files/private-file.js';
import { noKeyFile } from '../files/problems.js';
import { mayBeRotatedUnrecorded } from '../migrate/old-fields.js';
import { addressIn } from './disk-shares.js';
import { addressOf } from './ed25519.js';
import { type KeyRecord, listKeyRecords, recordPath } from './key-records.js';
import { chainFileName } from './share-files.js';
import { type EpochName, SHARE_FILES, shareSetFolder } from './share-sets.js';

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
 * Gives a spare to each key that may have had a predecessor.
 *
 * @param keys - just opened or written, so that a damaged file never replaces a good spare
 * @throws Problem `key`
 */
export async function keepSpares(directory: string, epoch: EpochName, keys: readonly OpenedKey[]): Promise<void> {
  const folder = shareSetFolder(directory, epoch);
  const records = [...(await listKeyRecords(directory)), ...(await listKeyRecords(folder))];
  for (const { chainId: keyId, group, transcript } of keys) {
    const [chainId, address] = [chainOfKeyId(keyId), addressOf(group.groupKey)];
    const role = keyId === chainId ? 'key' : 'next';
    const isRotated = records.some((each) => each.chainId === chainId) || mayBeRotatedUnrecorded({ transcript });
    if (role === 'key' && !isRotated) continue;
    if ((await addressIn(folder, keyId)) !== address) continue;
    const spare = { folder: recordPath(folder, { chainId, address, role }), keyId: chainId };
    await ((await isThere(spare.folder))
      ? copyShareOver({ folder, keyId }, spare)
      : makeSpare({ folder, keyId }, address, role));
  }
}

/** The spare appears whole or not at all. One that is there stays as it is. @throws Problem `key` */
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
      if (!(await readKeyFile(target, false).catch(noKeyFile))?.equals(content))
        await replacePrivateFile(target, content);
    } else if (await isThere(target)) await removePrivate([target]);
  }
}

export function fileAt({ folder, keyId }: SharePlace, kind: string): string {
  return join(folder, `${chainFileName(keyId)}.${kind}`);
}

/** For each share file, the files of spares with the same content. @throws Problem `key` */
export async function findSpareFiles(files: readonly string[]): Promise<Map<string, string[]>> {
  const found = new Map<string, string[]>();
  for (const folder of new Set(files.map((file) => dirname(file)))) {
    // A running cosigner may have ended this epoch.
    if (!(await isThere(folder))) continue;
    for (const { chainId, role, path } of await listKeyRecords(folder)) {
      if (role === 'removed') continue;
      for (const file of files.filter((each) => each.startsWith(join(folder, chainFileName(chainId))))) {
        const spare = fileAt({ folder: path, keyId: chainId }, extname(file).slice(1));
        const content = await readKeyFile(spare, false).catch(noKeyFile);
        if (content && (await readKeyFile(file, false).catch(noKeyFile))?.equals(content))
          found.getOrInsert(file, []).push(spare);
      }
    }
  }
  return found;
}

/** It loses its name first, so that half a spare is never put in place of a share. @throws Problem `key` */
export async function removeSpare({ path }: KeyRecord): Promise<void> {
  await removePrivate([`${path}${UNFINISHED}`]);
  await renamePrivate(path, `${path}${UNFINISHED}`);
  await removePrivate([`${path}${UNFINISHED}`]);
}
