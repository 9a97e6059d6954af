/**
 * The key share sets of a home, one for each epoch.
 *
 * The files of the first epoch lie in `shares/` itself, and its members are in quorumsign.yaml. A
 * cosigner writes each later epoch into a folder of its own, `shares/<number>-<name>/`. The file
 * `@epoch.json` there names the members and the threshold.
 */

import { basename, join } from 'node:path';
import { FORMATS, isProblem } from '@quorumsign/base';
import type { GroupPublic, SigningShare } from '@quorumsign/frost';
import { z } from 'zod';
import { fields, parseVersioned, renderJson, shortText, wholeNumber } from '../files/json.js';
import {
  readKeyFile,
  readPrivateFolder,
  removePrivate,
  replacePrivateFolder,
  UNFINISHED,
  writePrivateFile,
} from '../files/private-file.js';
import { mismatch } from '../files/problems.js';
import { mapSeveral } from '../files/several.js';
import { chainFileName, listShares, type ShareFileOptions, writeShare } from './share-files.js';

const VERSION = FORMATS.epoch.version;
/** No chain's file has this name: in those, `@` is encoded. */
export const EPOCH_FILE = '@epoch.json';
const FOLDER = /^([1-9][0-9]{0,9})-([0-9a-f]{16})$/;
/** How the names of the files of one share end, the secret ones first. */
export const SHARE_FILES: readonly string[] = ['age', 'share', 'json'];

const epochSchema = fields({
  version: z.literal(VERSION, `expected ${VERSION}`),
  cluster: shortText(1, 200),
  epoch: wholeNumber(2),
  name: shortText(16, 16),
  threshold: wholeNumber(1),
  members: z
    .array(
      fields({ name: shortText(1, 63), identifier: wholeNumber(1, 65_535), address: shortText(1, 300) }),
      'expected a list of members',
    )
    .min(1, 'expected at least one member'),
  recoveredFrom: z.array(fields({ epoch: wholeNumber(1), name: shortText(0, 16) })).optional(),
  restored: z.array(shortText(1, 63)).optional(),
});

/** The name of an epoch: its number, and the first 8 bytes of its change's id in hexadecimal. */
export interface EpochName {
  readonly number: number;
  /** Empty: the first epoch. */
  readonly name: string;
}

/** The members of an epoch after the first, as its change named them. */
export interface EpochDescription {
  readonly cluster: string;
  readonly epoch: EpochName;
  readonly threshold: number;
  readonly members: readonly { readonly name: string; readonly identifier: number; readonly address: string }[];
  /** `recover` made this epoch. These are over since. */
  readonly recoveredFrom?: readonly EpochName[] | undefined;
  /** Members that `recover` took from backups. Their old machines may still exist. */
  readonly restored?: readonly string[] | undefined;
}

/** The folder with the shares of an epoch. @param directory - the `shares` folder of a home */
export function shareSetFolder(directory: string, { number, name }: EpochName): string {
  return name === '' ? directory : join(directory, `${number}-${name}`);
}

/** The epoch whose folder has this name; undefined for any other name. */
export function epochOfFolder(folderName: string): EpochName | undefined {
  const [, number, name] = FOLDER.exec(folderName) ?? [];
  return number === undefined || name === undefined ? undefined : { number: Number(number), name };
}

/**
 * A running cosigner removes an ended epoch's description, and then its folder. Either can go in the middle of a
 * listing. That then begins again, because the next epoch's folder may have come meanwhile.
 */
export function listAfresh<T>(list: () => Promise<T>): Promise<T> {
  const again = (error: unknown): Promise<T> => (isProblem(error, 'KEY_FILE_MISSING') ? list() : Promise.reject(error));
  return list().catch(again).catch(again);
}

/**
 * The epochs after the first whose shares this home has, in the order of their numbers.
 *
 * @throws Problem `key`
 */
export function listEpochs(directory: string): Promise<EpochDescription[]> {
  return listAfresh(() => readEpochs(directory));
}

async function readEpochs(directory: string): Promise<EpochDescription[]> {
  const epochs: EpochDescription[] = [];
  for (const folder of await readPrivateFolder(directory)) {
    const epoch = epochOfFolder(folder);
    if (epoch === undefined) continue;
    // Without this file, the epoch is over or has not come yet. Its shares are not in use.
    if (!(await readPrivateFolder(join(directory, folder))).includes(EPOCH_FILE)) continue;
    const file = join(directory, folder, EPOCH_FILE);
    epochs.push(parseEpoch(file, await readKeyFile(file, false), epoch));
  }
  return epochs.sort((a, b) => a.epoch.number - b.epoch.number);
}

/** @param file - for messages. @throws Problem `key`, `NEWER_RELEASE` */
export function parseEpoch(file: string, content: Uint8Array, { number, name }: EpochName): EpochDescription {
  const { epoch, version: _, ...read } = parseVersioned('epoch', file, content, epochSchema);
  if (epoch !== number || read.name !== name) {
    const problem = `this file is of epoch ${epoch} (${read.name}), but the name of its directory says ${number} (${name})`;
    throw mismatch(file, problem);
  }
  const { cluster, threshold, members, recoveredFrom: from, restored } = read;
  const recoveredFrom = from?.map((each) => ({ number: each.epoch, name: each.name }));
  return { cluster, epoch: { number: epoch, name }, threshold, members, recoveredFrom, restored };
}

/**
 * Writes the shares of an epoch. They replace any earlier files of this epoch.
 *
 * @throws Problem `KEY_FILE_UNUSABLE`
 */
export async function writeShareSet(
  { directory, ...lock }: Omit<ShareFileOptions, 'chainId'>,
  described: EpochDescription,
  chains: readonly { readonly chainId: string; readonly group: GroupPublic; readonly share: SigningShare }[],
): Promise<void> {
  await replacePrivateFolder(shareSetFolder(directory, described.epoch), async (building) => {
    await mapSeveral(chains, ({ chainId, group, share }) =>
      writeShare({ directory: building, chainId, ...lock }, group, share),
    );
    await writeDescription(building, described);
  });
}

/**
 * Copies shares, as they are, to another epoch. That epoch keeps the shares that it already has.
 *
 * @param from - epochs with the same shares, but perhaps of other chains
 * @throws Problem `key`
 */
export async function copyShareSet(
  directory: string,
  from: readonly EpochName[],
  described: EpochDescription,
  chainIds: readonly string[],
): Promise<void> {
  const target = shareSetFolder(directory, described.epoch);
  const isThere = (await readPrivateFolder(directory)).includes(basename(target));
  const files = new Map<string, string>();
  for (const folder of [...from.map((each) => shareSetFolder(directory, each)), ...(isThere ? [target] : [])])
    for (const name of await readPrivateFolder(folder)) files.set(name, join(folder, name));
  const present = isThere ? (await listShares(target)).map(({ chainId }) => chainId) : [];
  await replacePrivateFolder(target, async (building) => {
    await mapSeveral(shareFileNames([...new Set([...chainIds, ...present])]), async (name) => {
      const file = files.get(name);
      if (file !== undefined)
        await writePrivateFile(join(building, name), await readKeyFile(file, !name.endsWith('.json')));
    });
    await writeDescription(building, described);
  });
}

async function writeDescription(
  folder: string,
  { cluster, epoch: { number: epoch, name }, threshold, members, recoveredFrom: from, restored }: EpochDescription,
): Promise<void> {
  const recoveredFrom = from?.map((each) => ({ epoch: each.number, name: each.name }));
  const content = { version: VERSION, cluster, epoch, name, threshold, members, recoveredFrom, restored };
  await writePrivateFile(join(folder, EPOCH_FILE), renderJson(content));
}

function shareFileNames(chainIds: readonly string[]): string[] {
  return SHARE_FILES.flatMap((kind) => chainIds.map((chainId) => `${chainFileName(chainId)}.${kind}`));
}

/**
 * Removes the files of these chains in one folder, each secret before the file that describes it.
 * `spent-shares.ts` decides which shares may go.
 *
 * @throws Problem `KEY_FILE_UNUSABLE`
 */
export async function removeShareFiles(folder: string, chainIds: readonly string[]): Promise<void> {
  await removePrivate(shareFileNames(chainIds).map((name) => join(folder, name)));
}

/**
 * Removes shares that were being written when the process was killed, and the folder of an epoch
 * whose removal was almost over.
 *
 * @throws Problem `KEY_FILE_UNUSABLE`
 */
export async function removeUnfinishedShareSets(directory: string): Promise<void> {
  const unfinished: string[] = [];
  for (const name of await readPrivateFolder(directory)) {
    const path = join(directory, name);
    if (name.endsWith(UNFINISHED) || (FOLDER.test(name) && (await isEmptied(path)))) unfinished.push(path);
  }
  await removePrivate(unfinished);
}

/** Whether only public parts are left in the folder of an epoch. */
async function isEmptied(folder: string): Promise<boolean> {
  return (await readPrivateFolder(folder)).every((name) => name.endsWith('.json') && name !== EPOCH_FILE);
}
