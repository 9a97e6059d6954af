/**
 * `last-backup.json`: which shares the last backup of a home holds. A backup leaves the machine, so
 * this is how `status` and a scheduled refresh know of it. It has nothing secret.
 */

import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { FORMATS } from '@quorumsign/base';
import { z } from 'zod';
import type { Config } from '../config/schema.js';
import { renderJson } from '../files/json.js';
import { replacePrivateFile } from '../files/private-file.js';
import { readOwnJson } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import type { CopiedShare } from '../keystore/share-copy.js';
import type { EpochName } from '../keystore/share-sets.js';
import { isOfEpoch } from './contents.js';
import { parseBackupName, readIfWhole } from './directory.js';

const FILE_BYTES_MAX = 1024 * 1024;

const recordSchema = z.object({
  version: z.literal(FORMATS.lastBackup.version),
  /** Null: it went to standard output. */
  file: z.string().nullable(),
  /** Empty: it has a passphrase. */
  recipients: z.array(z.string()),
  shares: z.array(z.string()),
  /** A chain whose files it may lack. A repair of the home does not make that backup whole. */
  lacks: z.string().optional(),
});
type BackupRecord = z.infer<typeof recordSchema>;
type Share = Pick<CopiedShare, 'epoch' | 'chainId' | 'address'>;

/** Whether a missing backup is a warning, and holds a scheduled refresh back. */
export function isBackupRequired({ backup }: Config): boolean {
  return backup?.required ?? backup?.directory !== undefined;
}

/**
 * Where the cosigner makes backups by itself, only those in that directory count.
 *
 * @throws Problem `key`, `NEWER_RELEASE`
 */
export async function recordBackup(
  home: string,
  config: Config,
  made: Pick<BackupRecord, 'file' | 'lacks'> & {
    readonly recipients: readonly string[];
    readonly shares: readonly Share[];
  },
): Promise<void> {
  if (!isInDirectory(made.file, config)) return;
  const record: BackupRecord = {
    version: FORMATS.lastBackup.version,
    file: made.file,
    recipients: [...made.recipients],
    shares: made.shares.map(shareName),
    lacks: made.lacks,
  };
  if (JSON.stringify(await readRecord(home)) === JSON.stringify(record)) return;
  await replacePrivateFile(homePaths(home).lastBackup, renderJson(record));
}

/** Those of a backup's shares that did not count. @returns undefined if the record is not of this file */
export async function unrecordedShares(
  home: string,
  file: string,
  shares: readonly CopiedShare[],
): Promise<CopiedShare[] | undefined> {
  // `recordBackup` reports a record that cannot be used.
  const record = await readRecord(home).catch(() => undefined);
  return record?.file === file ? shares.filter((share) => !record.shares.includes(shareName(share))) : undefined;
}

/** Changes with each new record. Empty if there is none, or it cannot be looked at. */
export function stampOfBackupRecord(home: string): Promise<string> {
  return stat(homePaths(home).lastBackup).then(
    ({ ino, ctimeMs }) => `${ino} ${ctimeMs}`,
    () => '',
  );
}

/**
 * Whether the last backup has every chain and every share of this epoch, and can still be opened.
 *
 * @returns undefined if the epoch has no shares
 * @throws Problem `key`, `NEWER_RELEASE`
 */
export async function hasBackupOf(home: string, config: Config, epoch: EpochName): Promise<boolean | undefined> {
  const shares = (await listDiskShares(homePaths(home).shares)).filter((share) => isOfEpoch(share, epoch));
  if (shares.length === 0) return undefined;
  const record = await readRecord(home);
  if (record === undefined || !shares.every((share) => record.shares.includes(shareName(share)))) return false;
  if (record.lacks !== undefined) return false;
  // A backup key is taken off the list when it is lost.
  const { recipients, file } = record;
  if (recipients.length > 0 && !recipients.some((key) => config.keys.backup.includes(key))) return false;
  if (config.backup?.directory === undefined) return true;
  const stored = file !== null && isInDirectory(file, config) ? parseBackupName(file) : undefined;
  return stored !== undefined && (await readIfWhole(stored)) !== undefined;
}

/** Whether there is a last backup, and no backup key opens it. @throws Problem `NEWER_RELEASE` */
export async function lastBackupNeedsPassphrase(home: string): Promise<boolean> {
  return (await readRecord(home))?.recipients.length === 0;
}

function isInDirectory(file: string | null, { backup }: Config): boolean {
  return backup?.directory === undefined || (file !== null && dirname(file) === resolve(backup.directory));
}

function shareName({ epoch, chainId, address }: Share): string {
  return `${epoch?.number}-${epoch?.name} ${address} ${chainId}`;
}

/** A missing or damaged record says that there is no backup. The next backup replaces it. */
async function readRecord(home: string): Promise<BackupRecord | undefined> {
  const path = homePaths(home).lastBackup;
  const found = await readOwnJson('lastBackup', path, FILE_BYTES_MAX);
  return recordSchema.safeParse(found).data;
}
