/** The flags of `backup …`. */

import type { Command } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import type { CommandMaker } from '../command-maker.js';
import { withVariable } from '../variables.js';
import type { BackupFlags } from './create.js';
import type { RestoreFlags } from './restore.js';
import type { OpenFlags } from './verify.js';

const { backupCreate } = onDemand(() => import('./create.js'));
const { backupList } = onDemand(() => import('./list.js'));
const { backupRestore } = onDemand(() => import('./restore.js'));
const { backupVerify } = onDemand(() => import('./verify.js'));

export function addBackup(backup: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  const opening = (name: string, description: string): Command =>
    verb(backup, name, description)
      .argument('<file>', 'the backup, or - for standard input')
      .option('--identity <file>', 'private part of a backup key, as age-keygen writes it')
      .addOption(withVariable('--passphrase-file <file>', 'passphrase of the backup or its shares'));
  verb(backup, 'create', 'write a backup of this home, unless nothing is new; the default', { isDefault: true })
    .option('--out <dir>', 'where it is written, or - for standard output; default backup.directory')
    .addOption(withVariable('--passphrase-file <file>', 'encrypts it, if keys.backup has no key'))
    .action(async (flags: BackupFlags, command: Command) => backupCreate(flags, globals(command), context));
  verb(backup, 'list', 'the backups in a directory, and whether they are whole')
    .argument('[dir]', 'default backup.directory')
    .action(async (directory: string | undefined, _flags: object, command: Command) =>
      backupList(directory, globals(command), context),
    );
  opening('verify', 'open a backup and check every key share in it; needs no home').action(
    async (file: string, flags: OpenFlags, command: Command) => backupVerify(file, flags, globals(command), context),
  );
  opening('restore', 'make a home from a backup, for a recovery; it has no store')
    .addOption(withVariable('--new-passphrase-file <file>', 'with --identity: replaces a lost passphrase'))
    .action(async (file: string, flags: RestoreFlags, command: Command) =>
      backupRestore(file, flags, globals(command), context),
    );
}
