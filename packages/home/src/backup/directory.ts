/**
 * The backups in a directory. Their names say all that can be known without a key:
 *
 *     alpha-epoch-3-20260102T030405Z-CONTENT-CHECKSUM.tar.age
 *
 * `epoch-3-with-2` has shares of epoch 2 too. CONTENT is the same while nothing is new. CHECKSUM is
 * the beginning of the file's SHA-256, so a name belongs to one content and no backup replaces another.
 */

import { createHash } from 'node:crypto';
import { readdir, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { errnoOf, isProblem, type Problem, readInput } from '@quorumsign/base';
import { replacePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { BACKUP_BYTES_MAX } from './snapshot.js';

const NAME =
  /^([A-Za-z0-9][\w.-]{0,62})-epoch-(\d{1,10})((?:-with-\d{1,10})*)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-([0-9a-f]{12})-([0-9a-f]{8})\.tar\.age$/;
const UNFINISHED = /\.[0-9a-f]{12}\.tmp$/;
/** No process writes a backup for so long. */
const UNFINISHED_MS_MAX = 3_600_000;
/** More would not fit into a file name. The oldest ones matter most. */
const OTHER_EPOCHS_MAX = 6;

export interface BackupName {
  readonly cosigner: string;
  readonly epoch: number;
  readonly otherEpochs: readonly number[];
  /** ISO 8601, in whole seconds. */
  readonly madeAt: string;
  /** 12 hexadecimal digits. */
  readonly content: string;
}

export interface StoredBackup extends BackupName {
  readonly file: string;
  readonly checksum: string;
}

/** @returns undefined if a backup never has this name */
export function parseBackupName(file: string): StoredBackup | undefined {
  const [, cosigner, epoch, others = '', year, month, day, hour, minute, second, content = '', checksum = ''] =
    NAME.exec(basename(file)) ?? [];
  if (cosigner === undefined) return undefined;
  const otherEpochs = others.split('-with-').slice(1).map(Number);
  const madeAt = `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
  return { file, cosigner, epoch: Number(epoch), otherEpochs, madeAt, content, checksum };
}

export function backupName({ cosigner, epoch, otherEpochs, madeAt, content }: BackupName, bytes: Uint8Array): string {
  const epochs = [epoch, ...otherEpochs.slice(0, OTHER_EPOCHS_MAX)].join('-with-');
  return `${cosigner}-epoch-${epochs}-${madeAt.replace(/[-:]|\.\d+/g, '')}-${content}-${checksumOfBackup(bytes)}.tar.age`;
}

export function checksumOfBackup(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex').slice(0, 8);
}

/** The oldest first. No file is read. @throws Problem `FILE` */
export async function listBackups(directory: string): Promise<StoredBackup[]> {
  return (await namesIn(directory))
    .flatMap((name) => parseBackupName(join(directory, name)) ?? [])
    .sort((a, b) => a.epoch - b.epoch || a.madeAt.localeCompare(b.madeAt));
}

/** @returns undefined if it cannot be read, or is not what its name says */
export async function readIfWhole({ file, checksum }: StoredBackup): Promise<Uint8Array | undefined> {
  // Opening a pipe would wait for ever.
  if ((await stat(file).catch(() => undefined))?.isFile() !== true) return undefined;
  const bytes = await readInput(file, BACKUP_BYTES_MAX).catch(() => undefined);
  return bytes !== undefined && checksumOfBackup(bytes) === checksum ? bytes : undefined;
}

/**
 * Writes and syncs a backup. It gets its name when it is complete. The directory is never made: a
 * missing one may be a disk that is not mounted.
 *
 * @returns the file
 * @throws Problem `FILE`
 */
export async function storeBackup(directory: string, name: BackupName, bytes: Uint8Array): Promise<string> {
  const file = join(directory, backupName(name, bytes));
  try {
    for (const each of await namesIn(directory)) {
      // What a killed run has left would outlive the backups of its epoch.
      const left = UNFINISHED.test(each) ? parseBackupName(each.replace(UNFINISHED, '')) : undefined;
      if (left?.cosigner === name.cosigner && Date.parse(name.madeAt) - Date.parse(left.madeAt) > UNFINISHED_MS_MAX)
        await rm(join(directory, each), { force: true });
    }
    // By a rename, because USB sticks and some network disks have no hard links.
    await replacePrivateFile(file, bytes);
  } catch (error) {
    throw isProblem(error, 'command') ? error : diskError(directory, isProblem(error, 'key') ? error.cause : error);
  }
  return file;
}

async function namesIn(directory: string): Promise<string[]> {
  return await readdir(directory).catch((error: unknown) => {
    throw diskError(directory, error);
  });
}

const DISK_PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: 'This directory for backups does not exist. Mount its disk, or make it',
  ENOTDIR: 'Backups need a directory, and this is a file',
  ENOSPC: 'The disk for backups is full. Make room',
  EDQUOT: 'The quota for backups is used up. Make room',
  EROFS: "This directory for backups is read-only. Under systemd, add it to the unit's ReadWritePaths",
  EACCES: "The cosigner's user may not use this directory for backups. Check its owner and mode",
};

function diskError(directory: string, cause: unknown): Problem {
  const errno = errnoOf(cause) ?? String(cause);
  const problem = DISK_PROBLEMS[errno] ?? `This directory for backups cannot be used (${errno}). Check its disk`;
  return badFile(directory, problem, cause);
}
