/** What an operator should know of the backups of a home, for `doctor`, `config check` and a restore. */

import { stat } from 'node:fs/promises';
import { messageOf } from '@quorumsign/base';
import { checkCertificates } from '../checks/connections.js';
import { loadUsableConfig } from '../config/load-config.js';
import type { Config } from '../config/schema.js';
import { listBackups } from './directory.js';

/** A newcomer has the directory of the cosigner that proposed it, and no key. It must start all the same. */
export const NO_BACKUP_KEY =
  'backup.directory needs a backup key. Add its public part to keys.backup in quorumsign.yaml, and run quorumsign config reload';

/** A backup is for the day when the machine is gone, and the passphrase often goes with it. */
export const ONLY_PASSPHRASE: string =
  "Only a passphrase opens the backup. If that is kept only on the cosigner's machine, the backup is lost with it. Keep a copy of the passphrase elsewhere, or set up a backup key: see docs/backups.md";

/** Why the cosigner would make no backups by itself, or useless ones. */
export async function backupDirectoryWarnings(home: string, { backup, keys }: Config): Promise<string[]> {
  const directory = backup?.directory;
  if (directory === undefined) return [];
  const warnings = keys.backup.length === 0 ? [NO_BACKUP_KEY] : [];
  try {
    await listBackups(directory);
    if ((await stat(directory)).dev === (await stat(home)).dev)
      warnings.push(
        `${directory} is on the same disk as the home. Mount another disk there, or copy each new backup away`,
      );
  } catch (error) {
    warnings.push(messageOf(error));
  }
  return warnings;
}

/** Certificates may have expired since a backup was made. @returns undefined if a start would take them */
export async function certificateProblem(home: string, now: Date): Promise<string | undefined> {
  try {
    await checkCertificates({ home, config: (await loadUsableConfig(home)).config, now });
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
