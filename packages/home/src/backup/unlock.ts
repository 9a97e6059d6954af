/** Opens and checks a backup with a backup key or a passphrase. The passphrase is looked for only if it is needed, and once. */

import { loadFrost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import type { HomeKey } from '../keystore/home-key.js';
import { type OfflinePassphrase, readBackupKey } from '../keystore/offline-key.js';
import { findPassphrase } from '../passphrase.js';
import type { PassphraseCommand } from '../passphrase-command.js';
import { type OpenedBackup, openBackup } from './open.js';

export interface UnlockRequest {
  readonly file: string;
  /** The file with the private part of a backup key. */
  readonly identity: string | undefined;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  readonly passphraseFile: string | undefined;
  /** Asked if neither file is given. It must never give the command that is in the backup. */
  findCommand(): Promise<PassphraseCommand | undefined>;
}

export interface UnlockedBackup {
  readonly backup: OpenedBackup;
  readonly backupKey: HomeKey | undefined;
  readonly needsPassphrase: boolean;
}

/** @throws BackupError, NewerFormatError, Problem, KeystoreError */
export async function unlockBackup(
  context: HomeContext,
  { file, identity, offlinePassphrase, passphraseFile, findCommand }: UnlockRequest,
): Promise<UnlockedBackup> {
  const backupKey = identity === undefined ? undefined : await readBackupKey(identity, offlinePassphrase);
  // A person who gives a backup key may have lost the passphrase, and is not asked for it.
  const asking = backupKey === undefined ? context : { ...context, promptSecret: undefined };
  let asked: Promise<string | undefined> | undefined;
  const find = async () => {
    const command = (identity ?? passphraseFile) === undefined ? await findCommand() : undefined;
    return await findPassphrase(asking, { passphraseFile, command, isNew: false });
  };
  const passphrase = () => {
    asked ??= find();
    return asked;
  };
  const backup = await openBackup(file, { identity: backupKey?.identity, passphrase }, await loadFrost());
  return { backup, backupKey, needsPassphrase: (await asked) !== undefined };
}
