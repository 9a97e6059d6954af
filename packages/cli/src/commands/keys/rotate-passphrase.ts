/** `keys rotate-passphrase`: another passphrase for the shares of a home. */

import { usageError } from '@quorumsign/base';
import {
  changePassphrase,
  findPassphrase,
  offlinePassphraseOf,
  type PassphraseCommand,
  passphraseCommandOf,
} from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { loadCommandConfig } from '../usable-config.js';

export interface RotateFlags {
  readonly passphraseFile: string | undefined;
  readonly newPassphraseFile: string | undefined;
  /** The private part of a backup key. The old passphrase is lost then, and is not asked for. */
  readonly identity: string | undefined;
}

/**
 * The cosigner may be running, unless the old passphrase is lost.
 *
 * @throws Problem `USAGE`, `FILE`, `CONFIG`; KeystoreError `KEY_FILE_LOCKED` for a wrong
 *   passphrase or key; StoreError `STORE_LOCKED`
 */
export async function keysRotatePassphrase(
  flags: RotateFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { config } = await loadCommandConfig(options.home, context);
  const command = passphraseCommandOf(options.home, config);
  await changePassphrase(context, {
    home: options.home,
    config,
    identity: flags.identity,
    offlinePassphrase: offlinePassphraseOf(context, options),
    oldPassphrase: () => oldPassphrase(flags, command, context),
    newPassphrase: () => newPassphrase(flags, context),
  });
  if (command !== undefined)
    context.stderr.write(
      '!! The next start runs keys.passphraseCommand. Make sure that it prints the new passphrase\n',
    );
  printAnswer(context, options, {
    json: { rotated: true },
    text: 'the shares of this home have the new passphrase; use it at the next start. Older backups keep the old one. If it was stolen, this is not enough: see docs/operation/backing-up.md',
  });
}

async function oldPassphrase(
  { passphraseFile }: RotateFlags,
  command: PassphraseCommand | undefined,
  context: CommandContext,
): Promise<string> {
  if ((passphraseFile ?? command) === undefined) context.stderr.write('The old one. ');
  const found = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (found === undefined) throw usageError('there is no terminal to ask at; give --passphrase-file FILE');
  return found;
}

async function newPassphrase({ newPassphraseFile }: RotateFlags, context: CommandContext): Promise<string> {
  if (newPassphraseFile === undefined) context.stderr.write('The new one. ');
  // The credential of a service is the old passphrase.
  const asked = { ...context, environment: {} };
  const found = await findPassphrase(asked, { passphraseFile: newPassphraseFile, isNew: true });
  if (found === undefined) throw usageError('there is no terminal to ask at; give --new-passphrase-file FILE');
  return found;
}
