/**
 * Keys of which a home has a share on disk, and which a change of epoch would not pass on. An
 * earlier change has *left them behind*, or the running cosigner has not opened their shares. No
 * change and no export begins beside such a key. This file finds them, and has the words for them.
 */

import { basename, dirname } from 'node:path';
import { Problem, shellWord } from '@quorumsign/base';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { type DiskShare, listDiskShares } from '../keystore/disk-shares.js';
import { isKeyRemoved } from '../keystore/key-records.js';
import { listShares } from '../keystore/share-files.js';
import { type EpochName, epochOfFolder, listEpochs, shareSetFolder } from '../keystore/share-sets.js';

const KEEP = 'Keep those files on every machine, and their backups: they may be all that is left of the key';

/**
 * Shares of keys that an epoch does not have.
 *
 * @param directory - the `shares` folder of a home
 * @param epoch - the current one. A newcomer has left nothing behind
 * @throws Problem `key`
 */
export async function findLeftBehind(directory: string, epoch: EpochName): Promise<DiskShare[]> {
  if (epoch.number === 0) return [];
  return await leftBehindAmong(await listDiskShares(directory), directory, epoch);
}

async function leftBehindAmong(all: readonly DiskShare[], directory: string, epoch: EpochName): Promise<DiskShare[]> {
  const current = all.filter((share) => share.epoch.name === epoch.name);
  const { recoveredFrom = [] } = (await listEpochs(directory)).find((each) => each.epoch.name === epoch.name) ?? {};
  // A later epoch may still begin, and needs its files then. A recovery has ended all that it knew.
  const isEarly = ({ epoch: { number, name } }: DiskShare) =>
    number > epoch.number && recoveredFrom.every((each) => each.name !== name);
  const left: DiskShare[] = [];
  for (const share of all.filter(
    (each) => each.epoch.name !== epoch.name && !isEarly(each) && !hasKeyOf(current, each),
  ))
    if (!(await isKeyRemoved(directory, chainOfKeyId(share.chainId), share.address))) left.push(share);
  return left;
}

/**
 * The chains of which too few machines had a share when this epoch was recovered. The operator was
 * told, and the cosigner signs for the others.
 *
 * @throws Problem `key`
 */
export async function findUnrecovered(directory: string, epoch: EpochName): Promise<string[]> {
  const described = (await listEpochs(directory)).find((each) => each.epoch.name === epoch.name);
  if (described?.recoveredFrom === undefined) return [];
  const current = await listShares(shareSetFolder(directory, epoch));
  const left = (await findLeftBehind(directory, epoch)).map(({ chainId }) => chainId);
  return left.filter((chainId) => current.every((each) => each.chainId !== chainId));
}

/**
 * Says for each key on disk why a change would not pass it on, and what to do.
 *
 * @param opened - the chains of the current epoch whose shares the cosigner has in memory
 * @throws Problem `key`
 */
export async function describeKeysAside(
  directory: string,
  epoch: EpochName,
  opened: readonly string[],
): Promise<string[]> {
  const all = await listDiskShares(directory);
  const left = epoch.number === 0 ? [] : await leftBehindAmong(all, directory, epoch);
  const current = all.filter((share) => share.epoch.name === epoch.name);
  const inMemory = current.filter(({ chainId }) => opened.includes(chainId));
  const unopened = current.filter((share) => !inMemory.includes(share) && !hasKeyOf(inMemory, share));
  return [...unopened.map(unopenedText), ...left.map(leftBehindText)];
}

/**
 * For a chain without a share in the current epoch.
 *
 * @param folder - the shares of the current epoch
 * @throws Problem `HOME` if an earlier epoch has its share; Problem `key`
 */
export async function assertNotLeftBehind(folder: string, chainId: string): Promise<void> {
  const epoch = epochOfFolder(basename(folder));
  if (epoch === undefined) return;
  const found = (await findLeftBehind(dirname(folder), epoch)).find((share) => share.chainId === chainId);
  if (found === undefined) return;
  throw new Problem('HOME', leftBehindText(found));
}

export function leftBehindText(share: DiskShare): string {
  return `The key of ${keyName(share)} was not passed on to the current epoch, and its key share is still in ${share.folder}. ${KEEP}. To use the key again, run quorumsign keys rescue --chain-id ${shellWord(share.chainId)}`;
}

/** For a home that never signs again. */
export function keptText(share: DiskShare): string {
  return `The key share of ${keyName(share)} is kept in ${share.folder}, because this home has no proof that its key was passed on or exported. Do not delete this home while you need that key and no signer has it: quorumsign keys rescue --from makes new shares from such files`;
}

/** The chain with the validator's address. */
export function keyName({ chainId, address }: Pick<DiskShare, 'chainId' | 'address'>): string {
  return `${chainId} (${address ?? 'its public part is missing or damaged'})`;
}

function unopenedText(share: DiskShare): string {
  return `This cosigner has not opened the key share of ${keyName(share)} in ${share.folder}, so it cannot pass that key on. Add the chain to quorumsign.yaml and run quorumsign config reload, or restart this cosigner and read its log`;
}

function hasKeyOf(shares: readonly DiskShare[], { address }: DiskShare): boolean {
  return address !== undefined && shares.some((each) => each.address === address);
}
