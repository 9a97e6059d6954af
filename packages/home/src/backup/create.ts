/**
 * Makes a backup from a snapshot. The shares are checked first, as far as the caller can open them:
 * a copy of a damaged share must not count as a backup of its key. The other keys are backed up.
 */

import { createHash } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { Problem, usageError } from '@quorumsign/base';
import type { Frost } from '@quorumsign/frost';
import type { Config } from '../config/schema.js';
import { armorSealed, type Seal, sealFile, unsealFile } from '../keystore/sealed-file.js';
import type { CheckedShare, CopiedShare } from '../keystore/share-copy.js';
import { chainFileName } from '../keystore/share-files.js';
import { shareSetFolder } from '../keystore/share-sets.js';
import { packArchive } from './archive.js';
import { IN_HOME, isInside, isOfEpoch } from './contents.js';
import { type BackupName, backupName, listBackups, readIfWhole, storeBackup } from './directory.js';
import { checkShares } from './open.js';
import { recordBackup, unrecordedShares } from './record.js';
import type { Snapshot } from './snapshot.js';

export interface BackupOptions {
  readonly home: string;
  /** The settings in force. A running cosigner may not have reloaded those of the snapshot yet. */
  readonly config: Config;
  readonly snapshot: Snapshot;
  /** A passphrase must be the home's own, if its shares are encrypted. */
  readonly seal: Seal;
  /** The private key of the home, which a running cosigner has. */
  readonly homeIdentity?: string | undefined;
  readonly frost: Frost;
  readonly now: Date;
}

export interface MadeBackup {
  /** Its path; for one that was sent, a name to give it. */
  readonly file: string;
  /** False: the directory had a backup of the same content. */
  readonly isNew: boolean;
  /** Set if a share is damaged or missing, or an entry invalid: says so, and what to do. The backup does not count then. */
  readonly incomplete: string | undefined;
  /** Shares of other epochs that are damaged in the home. */
  readonly damaged: readonly CheckedShare[];
  /** Why the home could not note the backup, as on a failing disk. The backup is good all the same. */
  readonly unrecorded: string | undefined;
}

/** Whether these backup keys alone would open a backup, and each current share in it that is not damaged. */
export async function isOpenedBy(
  { shares, epoch, files, config }: Snapshot,
  keys: readonly string[],
  frost: Frost,
): Promise<boolean> {
  if (keys.length === 0) return false;
  const fine = shares.filter((share) => !isOfEpoch(share, epoch) || !share.encrypted || share.hasKeys(keys));
  if (fine.length === shares.length) return true;
  const rest = new Map(files);
  for (const { path } of fine) rest.delete(`${IN_HOME.shares}/${path}`);
  const checked = await checkShares({ files: rest, config }, { passphrase: async () => undefined }, frost);
  return checked.every(({ verdict }) => verdict === 'damaged');
}

/** @throws Problem `FILE`, `USAGE`, `HOME`, `key`, `NEWER_RELEASE` */
export async function writeBackup(options: BackupOptions, given: string): Promise<MadeBackup> {
  const directory = resolve(given);
  const stored = await listBackups(directory);
  if (isInside(await realpath(options.home), await realpath(directory)))
    throw usageError(`${directory} is inside the home, and would be lost with it. Choose a directory on another disk`);
  const name = nameOf(options);
  for (const each of stored.filter(({ content }) => content === name.content)) {
    if (!(await isUsable(each.file, await readIfWhole(each), options.seal))) continue;
    // A cosigner comes here every minute. The record saves it from opening every share again.
    const lacking =
      (await unrecordedShares(options.home, each.file, options.snapshot.shares)) ?? (await check(options)).lacking;
    return { file: each.file, isNew: false, damaged: [], ...(await record(options, each.file, lacking)) };
  }
  const { lacking, damaged } = await check(options);
  const sealed = await seal(options);
  const file = await storeBackup(directory, name, sealed);
  return { file, isNew: true, damaged, ...(await record(options, file, lacking)) };
}

/**
 * Hands a backup over as text. It counts as soon as `send` has succeeded.
 *
 * @throws Problem `USAGE`, `HOME`, `key`, `NEWER_RELEASE`; what `send` throws
 */
export async function sendBackup(options: BackupOptions, send: (text: string) => Promise<void>): Promise<MadeBackup> {
  const { lacking, damaged } = await check(options);
  const sealed = await seal(options);
  const text = armorSealed(sealed);
  await send(text);
  const recorded = await record(options, null, lacking);
  return { file: backupName(nameOf(options), Buffer.from(text)), isNew: true, damaged, ...recorded };
}

/** The part of a backup's name that stays the same while nothing is new. */
export function contentName({ digest }: Snapshot, lock: Seal): string {
  return createHash('sha256')
    .update([digest, ...recipientsOf(lock)].join('\n'))
    .digest('hex')
    .slice(0, 12);
}

function nameOf({ snapshot, seal: lock, now }: BackupOptions): BackupName {
  const { config, epoch, otherEpochs } = snapshot;
  const content = contentName(snapshot, lock);
  return { cosigner: config.cosigner, epoch: epoch.number, otherEpochs, madeAt: now.toISOString(), content };
}

/** The name says nothing of a passphrase, so that nobody can guess against it. The file has to be tried. */
async function isUsable(file: string, bytes: Uint8Array | undefined, lock: Seal): Promise<boolean> {
  if (bytes === undefined || !('passphrase' in lock)) return bytes !== undefined;
  return (await unsealFile(file, bytes, { passphrase: async () => lock.passphrase })).kind === 'opened';
}

/** @returns the damaged shares: `lacking` of the current epoch, `damaged` of others */
async function check(options: BackupOptions): Promise<{ lacking: CheckedShare[]; damaged: CheckedShare[] }> {
  const { snapshot, seal: lock, homeIdentity: identity, frost } = options;
  const passphrase = 'passphrase' in lock ? lock.passphrase : undefined;
  const checked = await checkShares(snapshot, { identity, passphrase: async () => passphrase }, frost);
  const current = checked.filter((share) => isOfEpoch(share, snapshot.epoch));
  const allLocked = current.filter(({ verdict }) => verdict === 'locked');
  const locked = allLocked.find(
    ({ chainId }) =>
      allLocked.length === current.length || snapshot.config.chains.some((each) => each.chainId === chainId),
  );
  if (locked !== undefined && passphrase !== undefined)
    throw usageError(
      `This passphrase does not open the key share of ${locked.chainId}, so no backup was made. Give the passphrase of this home`,
    );
  const shouldOpen = (identity ?? passphrase) !== undefined;
  const lacking = current.filter(({ verdict }) => verdict === 'damaged' || (verdict === 'locked' && shouldOpen));
  if (lacking.length === current.length) {
    const why = lacking[0]?.problem ?? 'the key of the home does not open it';
    throw new Problem('HOME', damagedText(lacking, `no backup was made (${why})`));
  }
  return { lacking, damaged: checked.filter((share) => share.verdict === 'damaged' && !current.includes(share)) };
}

function damagedText(shares: readonly CopiedShare[], result: string): string {
  const more = shares.length > 1 ? ` (and ${shares.length - 1} more)` : '';
  return `The key share of ${shares[0]?.chainId}${more} is damaged in the home, or cannot be opened, so ${result}. Keep the older backups. Copy its files from one of this epoch, and run quorumsign config reload. Without one, run quorumsign members change --renew NAME --out FILE on another cosigner`;
}

async function seal({ home, snapshot, seal: lock, now }: BackupOptions): Promise<Uint8Array> {
  const archive = await packArchive(snapshot, resolve(home), now);
  try {
    return await sealFile(archive, lock);
  } finally {
    archive.fill(0);
  }
}

async function record(
  { home, config, snapshot, seal: lock }: BackupOptions,
  file: string | null,
  lacking: readonly CopiedShare[],
): Promise<Pick<MadeBackup, 'unrecorded' | 'incomplete'>> {
  const shares = snapshot.shares.filter(({ path }) => !lacking.some((each) => each.path === path));
  const lacks = lackedChain(snapshot);
  const unrecorded = await recordBackup(home, config, { file, recipients: recipientsOf(lock), shares, lacks }).then(
    () => undefined,
    (error: Error) =>
      `The backup is good, but the home cannot note it, and will say that it has none. ${error.message}`,
  );
  if (lacking.length > 0) return { unrecorded, incomplete: damagedText(lacking, 'the backup has only the other keys') };
  if (lacks === undefined) return { unrecorded, incomplete: undefined };
  const incomplete = `The backup may lack files of ${lacks}, so keep the older ones. Fix what quorumsign config check names, and back up again`;
  return { unrecorded, incomplete };
}

/** The first listed chain that a restore might not bring back. */
function lackedChain({ config, epoch, files, shares, invalidChains = [] }: Snapshot): string | undefined {
  const held = new Set(shares.filter((share) => isOfEpoch(share, epoch)).map(({ chainId }) => chainId));
  const folder = shareSetFolder(IN_HOME.shares, epoch);
  const missing = config.chains.find(({ chainId, key, keyOf }) => {
    // A start makes the share of a `keyOf` from that of the other chain.
    if (held.has(chainId) || keyOf !== undefined) return false;
    // The public part tells a key that is lost from one that is not made yet.
    return key !== 'generate' || files.has(`${folder}/${chainFileName(chainId)}.json`);
  });
  return invalidChains[0] ?? missing?.chainId;
}

function recipientsOf(lock: Seal): string[] {
  return 'recipients' in lock ? [...new Set(lock.recipients)].sort() : [];
}
