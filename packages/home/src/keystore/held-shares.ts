/**
 * Shares of keys that all cosigners make together, before they are in use.
 *
 * Each lies in a folder of its own, `shares/@<chain>@held/`. So nothing takes it for a share in
 * use. When all cosigners have theirs, it goes to the shares of its epoch.
 */

import { join } from 'node:path';
import type { GroupPublic, SigningShare } from '@quorumsign/frost';
import { readPrivateFolder, removePrivate, replacePrivateFolder } from '../files/private-file.js';
import {
  chainFileName,
  listShares,
  readGroup,
  readPublicPart,
  type ShareFileOptions,
  writeShare,
} from './share-files.js';
import { type EpochName, removeShareFiles, shareSetFolder } from './share-sets.js';

/** In the names of epochs' folders and chains' files, `@` is encoded. */
const [BEFORE, AFTER] = ['@', '@held'];

export interface HeldShare {
  readonly group: GroupPublic;
  readonly share: SigningShare;
  /** The SHA-256 of the key generation's context and of all cosigners' commitments and proofs. */
  readonly transcript: Uint8Array;
}

/** The folder of a share that is held. @param directory - the `shares` folder of a home */
export function heldShareFolder(directory: string, chainId: string): string {
  return join(directory, `${BEFORE}${chainFileName(chainId)}${AFTER}`);
}

/** The folders of all shares that are held. */
async function heldFolders(directory: string): Promise<string[]> {
  const names = await readPrivateFolder(directory);
  return names.filter((name) => name.startsWith(BEFORE) && name.endsWith(AFTER)).map((name) => join(directory, name));
}

/**
 * Writes a share that is not in use yet. One of the same chain that was there is replaced.
 *
 * @throws Problem `key`
 */
export async function holdShare(options: ShareFileOptions, { group, share, transcript }: HeldShare): Promise<void> {
  await replacePrivateFolder(heldShareFolder(options.directory, options.chainId), (building) =>
    writeShare({ ...options, directory: building }, group, share, transcript),
  );
}

/**
 * Writes a share that is held among those of its epoch. Then it is not held any more.
 *
 * @throws Problem `KEY_FILE_EXISTS` if that epoch has a share of the chain already
 */
export async function useHeldShare(
  options: ShareFileOptions,
  epoch: EpochName,
  { group, share, transcript }: HeldShare,
): Promise<void> {
  const { directory, chainId } = options;
  const folder = shareSetFolder(directory, epoch);
  // It may have been written before, and then not been used.
  if (!(await hasShare(folder, chainId))) await removeShareFiles(folder, [chainId]);
  if (!(await isOfRun(folder, chainId, transcript)))
    await writeShare({ ...options, directory: folder }, group, share, transcript);
  await removePrivate([heldShareFolder(directory, chainId)]);
}

async function isOfRun(folder: string, chainId: string, transcript: Uint8Array): Promise<boolean> {
  if (!(await hasShare(folder, chainId))) return false;
  const found = (await readPublicPart(folder, chainId)).transcript;
  return found !== undefined && Buffer.compare(found, transcript) === 0;
}

/** Whether both files are there, because the share is written last. */
async function hasShare(folder: string, chainId: string): Promise<boolean> {
  return (await listShares(folder)).some((each) => each.chainId === chainId);
}

/**
 * The chains of which shares are held for this epoch. Those of an earlier one are removed. A share
 * that was on its way into use when the process ended is either in use after this, or still held.
 *
 * @throws Problem `key`
 */
export async function listHeldShares(directory: string, epoch: EpochName): Promise<string[]> {
  const inUse = shareSetFolder(directory, epoch);
  const chainIds = [];
  for (const folder of await heldFolders(directory)) {
    const chainId = (await listShares(folder))[0]?.chainId;
    // A removal that was interrupted leaves a folder without a share.
    const isOver = chainId === undefined || (await hasShare(inUse, chainId));
    if (isOver || (await readGroup(folder, chainId)).epoch < epoch.number) {
      await removePrivate([folder]);
      continue;
    }
    await removeShareFiles(inUse, [chainId]);
    chainIds.push(chainId);
  }
  return chainIds;
}

/** Removes all shares that are held. @throws Problem `key` */
export async function removeHeldShares(directory: string): Promise<void> {
  await removePrivate(await heldFolders(directory));
}
