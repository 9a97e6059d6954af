/**
 * A copy of `shares/` that is only in memory, as in a backup. It is checked there, because shares in
 * the clear must not pass through a temporary directory.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { isProblem } from '@quorumsign/base';
import { FIRST_EPOCH } from '@quorumsign/core';
import { type Frost, FrostError } from '@quorumsign/frost';
import { malformed, noKeyFile } from '../files/problems.js';
import { hasBackupKeys } from './backup-keys.js';
import { addressOf } from './ed25519.js';
import { HOME_KEY_FILE, type HomeKey, hasPassphrase, openHomeKey } from './home-key.js';
import { unsealFile } from './sealed-file.js';
import { chainFileName, chainIdOf, parsePublicPart, parseShare } from './share-files.js';
import { EPOCH_FILE, type EpochName, epochOfFolder, parseEpoch } from './share-sets.js';

/** Contents by their paths below `shares/`. */
export type ShareCopy = ReadonlyMap<string, Uint8Array>;

const HELD_FOLDER = /^@[^/]+@held$/;

export interface CopiedShare {
  readonly path: string;
  readonly chainId: string;
  /** Undefined: its key is still being made. */
  readonly epoch: EpochName | undefined;
  readonly encrypted: boolean;
  /** The validator's address. Undefined if the public part is missing or damaged. */
  readonly address: string | undefined;
  /** Whether it is encrypted to exactly these backup keys. */
  hasKeys(backup: readonly string[]): boolean;
}

export interface CheckedShare extends CopiedShare {
  /** `locked`: none of the given keys opens it, so only its public part was checked. */
  readonly verdict: 'good' | 'locked' | 'damaged';
  readonly problem?: string;
}

export interface CopyKeys {
  /** A backup key, or the key of the home. */
  readonly identity?: string | undefined;
  /** Called only for a share that `identity` does not open. */
  passphrase(): Promise<string | undefined>;
}

/** Whose shares they must be. */
interface Holder {
  readonly cosigner: string;
  /** Its identifier in the first epoch, if it was a member of that. */
  readonly firstIdentifier: number | undefined;
}

/** Whether the keystore gives a finished file this path below `shares/`. */
export function isShareCopyPath(path: string): boolean {
  const [name = '', folder, ...above] = path.split('/').reverse();
  if (above.length > 0) return false;
  const isOfChain = chainIdOf(/^(.+)\.(?:age|share|json)$/.exec(name)?.[1] ?? '/') !== undefined;
  if (folder === undefined) return isOfChain || name === HOME_KEY_FILE;
  if (epochOfFolder(folder) !== undefined) return isOfChain || name === EPOCH_FILE;
  return isOfChain && HELD_FOLDER.test(folder);
}

/** No share is opened. @throws Problem `NEWER_RELEASE` */
export function listCopiedShares(copy: ShareCopy): CopiedShare[] {
  return [...copy].flatMap(([path, content]): CopiedShare[] => {
    const [, folder, stem = '/', kind] = /^(?:([^/]+)\/)?([^/]+)\.(age|share)$/.exec(path) ?? [];
    const chainId = chainIdOf(stem);
    if (chainId === undefined) return [];
    const epoch = folder === undefined ? FIRST_EPOCH : epochOfFolder(folder);
    const hasKeys = (backup: readonly string[]) => !hasPassphrase(content) && hasBackupKeys(content, backup);
    return [{ path, chainId, epoch, encrypted: kind === 'age', address: addressIn(copy, path, chainId), hasKeys }];
  });
}

/**
 * Checks each share against its public part, its epoch and its holder.
 *
 * @throws Problem `NEWER_RELEASE`
 */
export async function checkCopiedShares(
  copy: ShareCopy,
  holder: Holder,
  keys: CopyKeys,
  frost: Frost,
): Promise<CheckedShare[]> {
  let homeKey: Promise<HomeKey | undefined> | undefined;
  const open = async ({ path, encrypted }: CopiedShare): Promise<Uint8Array | undefined> => {
    // A copy, because the reader wipes it.
    const content = Uint8Array.from(contentOf(copy, path));
    if (!encrypted) return content;
    let found = await unsealFile(path, content, keys);
    if ('needs' in found && found.needs === 'key') {
      homeKey ??= homeKeyOf(copy, keys);
      found = await unsealFile(path, content, { ...keys, identity: (await homeKey)?.identity });
      // The key of the home opens every share that has no passphrase of its own.
      if (found.kind === 'wrong') throw malformed(path, `${HOME_KEY_FILE} does not open it`);
    }
    if (found.kind === 'opened') return found.content;
    if ('needs' in found) return undefined;
    throw malformed(path, 'it is damaged or cut off');
  };
  const checked: CheckedShare[] = [];
  for (const each of listCopiedShares(copy)) {
    // A running cosigner answers its nodes between two shares.
    await nextTurn();
    try {
      const { path, chainId } = each;
      const { group } = publicPartOf(copy, path, chainId);
      frost.checkGroup(group);
      const identifier = identifierOf(copy, each, holder);
      const text = await open(each);
      if (text !== undefined) parseShare(path, text, { chainId, group, identifier }, frost).destroy();
      checked.push({ ...each, verdict: text === undefined ? 'locked' : 'good' });
    } catch (error) {
      if (!(isProblem(error, 'key') || error instanceof FrostError)) throw error;
      checked.push({ ...each, verdict: 'damaged', problem: error.message });
    }
  }
  return checked;
}

/** @returns undefined without the right passphrase */
async function homeKeyOf(copy: ShareCopy, keys: CopyKeys): Promise<HomeKey | undefined> {
  const passphrase = await keys.passphrase();
  const content = copy.get(HOME_KEY_FILE);
  if (passphrase === undefined || content === undefined) return undefined;
  return await openHomeKey(HOME_KEY_FILE, content, passphrase).catch(noKeyFile);
}

/** @returns undefined if the copy does not say it: the epoch has ended, or the key is still being made */
function identifierOf(copy: ShareCopy, { path, epoch }: CopiedShare, holder: Holder): number | undefined {
  if (epoch === undefined) return undefined;
  if (epoch.name === '') return holder.firstIdentifier;
  const file = beside(path, EPOCH_FILE);
  const content = copy.get(file);
  if (content === undefined) return undefined;
  const own = parseEpoch(file, content, epoch).members.find(({ name }) => name === holder.cosigner);
  if (own === undefined) throw malformed(file, `${holder.cosigner} is not among the members of this epoch`);
  return own.identifier;
}

function addressIn(copy: ShareCopy, path: string, chainId: string): string | undefined {
  try {
    return addressOf(publicPartOf(copy, path, chainId).group.groupKey);
  } catch (error) {
    return noKeyFile(error);
  }
}

function publicPartOf(copy: ShareCopy, path: string, chainId: string): ReturnType<typeof parsePublicPart> {
  const file = beside(path, `${chainFileName(chainId)}.json`);
  return parsePublicPart(file, contentOf(copy, file), chainId);
}

function beside(path: string, name: string): string {
  return `${path.slice(0, path.lastIndexOf('/') + 1)}${name}`;
}

function contentOf(copy: ShareCopy, path: string): Uint8Array {
  const content = copy.get(path);
  if (content === undefined) throw malformed(path, 'it is missing');
  return content;
}
