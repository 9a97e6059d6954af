/** Encrypts the shares that a home has already to other keys. */

import { isProblem, type Problem } from '@quorumsign/base';
import { readKeyFile, updatePrivateFile } from '../files/private-file.js';
import { hasBackupKeys } from './backup-keys.js';
import {
  createHomeKey,
  type HomeKey,
  hasPassphrase,
  type LockOptions,
  lockShare,
  readHomeKey,
  unlockShare,
} from './home-key.js';
import { listShares, type ShareEntry } from './share-files.js';
import { listEpochs, shareSetFolder } from './share-sets.js';
import { findSpareFiles } from './spare-shares.js';

export interface EncryptedShare {
  readonly file: string;
  readonly content: Uint8Array;
}

/**
 * The shares of all epochs.
 *
 * @param directory - the `shares` folder of a home.
 * @throws Problem `key`
 */
export async function listAllShares(directory: string): Promise<ShareEntry[]> {
  const folders = [directory, ...(await listEpochs(directory)).map(({ epoch }) => shareSetFolder(directory, epoch))];
  const found = [];
  for (const folder of folders) found.push(...(await listShares(folder)));
  return found;
}

/** Takes a share that cannot be read, and is left out. Without it, that is an error. */
type Unreadable = (chainId: string, error: Problem) => void;

/** @param list - which shares count. @throws Problem `key` */
export async function readEncryptedShares(
  directory: string,
  list: typeof listAllShares = listAllShares,
  unreadable?: Unreadable,
): Promise<EncryptedShare[]> {
  const found = [];
  for (const { chainId, file, encrypted } of await list(directory)) {
    try {
      if (encrypted) found.push({ file, content: await readKeyFile(file, true) });
    } catch (error) {
      if (unreadable === undefined || !isProblem(error, 'key')) throw error;
      unreadable(chainId, error);
    }
  }
  return found;
}

/**
 * Shares that were copied into the home have a passphrase themselves, and not the key of the home.
 */
export async function sharesWithPassphrase(directory: string, unreadable?: Unreadable): Promise<EncryptedShare[]> {
  return (await readEncryptedShares(directory, listAllShares, unreadable)).filter(({ content }) =>
    hasPassphrase(content),
  );
}

/**
 * The encrypted shares that these backup keys do not open, or that others open too. A share with a
 * passphrase cannot have other keys in age. So it counts if there are backup keys.
 */
export async function sharesWithoutBackup(
  directory: string,
  backup: readonly string[],
  unreadable?: Unreadable,
): Promise<EncryptedShare[]> {
  const isMissing = ({ content }: EncryptedShare) =>
    hasPassphrase(content) ? backup.length > 0 : !hasBackupKeys(content, backup);
  return (await readEncryptedShares(directory, listAllShares, unreadable)).filter(isMissing);
}

/**
 * Encrypts shares to the key of the home and the backup keys. If the home has no key, it gets one.
 *
 * Everything is opened before anything is written. So a wrong passphrase changes nothing. After a
 * crash, the key of the home or the passphrase opens each share.
 *
 * @param keys - open the shares. The passphrase opens the key of the home, if that is not given
 * @returns the key of the home; undefined if it has none and needs none
 * @throws Problem `KEY_FILE_LOCKED`, `KEY_FILE_UNUSABLE`
 */
export async function encryptShares(
  directory: string,
  shares: readonly EncryptedShare[],
  keys: LockOptions,
): Promise<HomeKey | undefined> {
  const { passphrase, workFactor, backup = [] } = keys;
  const lock = passphrase === undefined ? undefined : { directory, passphrase, workFactor };
  const found = keys.homeKey ?? (lock && (await readHomeKey(lock)));
  if (shares.length === 0) return found;
  const texts = await openShares(shares, { homeKey: found, passphrase });
  const homeKey = found ?? (lock && (await createHomeKey(lock)));
  if (homeKey !== undefined) await writeShares(texts, { homeKey, backup });
  return homeKey;
}

/** The texts by file. @throws Problem `KEY_FILE_LOCKED` */
export async function openShares(
  shares: readonly EncryptedShare[],
  keys: LockOptions,
  mistake?: string,
): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const { file, content } of shares) {
    const text = await unlockShare(file, content, keys, mistake);
    texts.set(file, new TextDecoder().decode(text));
    text.fill(0);
  }
  return texts;
}

/** A running cosigner may destroy shares at the same time. Those do not come back. */
export async function writeShares(
  texts: ReadonlyMap<string, string>,
  keys: { readonly homeKey: HomeKey; readonly backup: readonly string[] },
): Promise<void> {
  await updateShares(texts, (text) => lockShare(text, keys));
}

/** @param shares - by file. @param lock - gives the new content of one, or undefined to leave it */
export async function updateShares<Share>(
  shares: ReadonlyMap<string, Share>,
  lock: (share: Share) => Promise<Uint8Array | undefined>,
): Promise<void> {
  const spares = await findSpareFiles([...shares.keys()]);
  for (const [file, share] of shares) {
    const locked = await lock(share);
    if (locked === undefined) continue;
    for (const each of [...(spares.get(file) ?? []), file]) await updatePrivateFile(each, locked);
  }
}
