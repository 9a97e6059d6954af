/** `backup restore`: a home without a store, from which a recovery can begin. */

import { resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import {
  assertRestorable,
  certificateProblem,
  findPassphrase,
  loadUsableConfig,
  type Relock,
  restoreBackup,
} from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { describeBackup, type OpenFlags, openWith } from './verify.js';

export interface RestoreFlags extends OpenFlags {
  readonly newPassphraseFile?: string;
}

/**
 * A backup of which only some shares are good is restored too: it may be the last one.
 *
 * @throws Problem; BackupError, NewerFormatError, KeystoreError
 */
export async function backupRestore(
  file: string,
  flags: RestoreFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const home = resolve(options.home);
  const { newPassphraseFile } = flags;
  if (newPassphraseFile !== undefined && flags.identity === undefined)
    throw usageError('--new-passphrase-file needs the backup key: give --identity FILE too');
  await assertRestorable(home);
  const passphrase =
    newPassphraseFile === undefined
      ? undefined
      : await findPassphrase(context, { passphraseFile: newPassphraseFile, isNew: true });
  const { backup, backupKey } = await openWith(file, flags, options, context);
  const isEncrypted = backup.shares.some(({ encrypted }) => encrypted);
  if (passphrase !== undefined && !isEncrypted)
    throw usageError('The key shares in this backup have no passphrase, and get none. Leave --new-passphrase-file out');
  const relock: Relock | undefined =
    passphrase === undefined || backupKey === undefined
      ? undefined
      : { backupKey, passphrase, workFactor: context.shareWorkFactor };
  const kept = await restoreBackup(home, backup, relock);
  const { json, lines } = describeBackup(backup);
  const problem = await certificateProblem(home, context.now());
  const hasCommand = (await loadUsableConfig(home)).config.keys.passphraseCommand !== undefined;
  const which = relock === undefined ? 'passphrase that the cosigner had when the backup was made' : 'new passphrase';
  const command = hasCommand ? undefined : backup.config.keys.passphraseCommand;
  printAnswer(context, options, {
    json: { home, ...json, kept, certificateProblem: problem ?? null, passphraseCommandLeftOut: command ?? null },
    text: [
      ...lines,
      ...kept.map((path) => `The home had another ${path}, and keeps it`),
      ...(command === undefined
        ? []
        : [
            `!! keys.passphraseCommand was left out, because a forged backup could run any program. If it is yours, put it back into quorumsign.yaml: ${JSON.stringify(command)}`,
          ]),
      ...(problem === undefined ? [] : [`!! Fix this before the recovery: ${problem}`]),
      `Restored into ${home}.${isEncrypted ? ` Its key shares need the ${which}.` : ''}`,
      'It has no store, so it signs nothing yet. Go on with the recovery: docs/operation/when-too-few-are-left.md',
    ].join('\n'),
  });
}
