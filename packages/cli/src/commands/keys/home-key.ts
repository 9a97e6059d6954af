/** `keys init`, `keys show --home-key` and `keys rotate-passphrase`: the key to which the shares of one home are encrypted. */

import { Problem, refused, usageError } from '@quorumsign/base';
import {
  changePassphrase,
  findPassphrase,
  type InitHomeKeyRequest,
  initHomeKey,
  offlinePassphraseOf,
  type PassphraseCommand,
  passphraseCommandOf,
  readHomeRecipient,
} from '@quorumsign/home';
import { z } from 'zod';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { ask, ifStopped } from '../ask-cosigner.js';
import { loadCommandConfig } from '../usable-config.js';

const answerSchema = z.object({ homeKey: z.string().nullable() });

/** It needs no home. @throws Problem `USAGE`, `FILE`, `WOULD_OVERWRITE`, `key` */
export async function keysInit(
  flags: InitHomeKeyRequest,
  _options: unknown,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { out, homeKey } = await initHomeKey(context, flags);
  return {
    json: { out, homeKey },
    text: [
      `home key  ${homeKey}`,
      `Give ${out} to cluster create or members admit: --home-key NAME=FILE. Check that it prints this key, then delete the file.`,
      'No other cosigner needs the passphrase. But without a backup key, only this passphrase opens your backups.',
      'Keep a copy of it elsewhere, or set up a backup key: see docs/backups.md',
    ].join('\n'),
  };
}

/**
 * The public key is stored nowhere: a copy could be outdated, or be replaced without the
 * passphrase. It comes from the running cosigner, or else from the opened key.
 *
 * @throws Problem `USAGE`, `HOME`, `KEY_FILE_LOCKED`
 */
export async function showHomeKey(
  passphraseFile: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { home } = options;
  const { config } = await loadCommandConfig(home, context);
  const running = await ask(options, '/keys/home', answerSchema).catch(ifStopped);
  const homeKey = running?.homeKey ?? (await readHomeRecipient(context, { home, config, passphraseFile }));
  const { cosigner } = config;
  if (homeKey === undefined) {
    const problem = `${cosigner} has no shares/home.key. If its key shares are encrypted, quorumsign config check says what to do`;
    throw new Problem('HOME', problem);
  }
  return { json: { cosigner, homeKey }, text: `${cosigner}=${homeKey}` };
}

/**
 * The cosigner may be running, unless the old passphrase is lost.
 *
 * @throws Problem `USAGE`, `FILE`, `CONFIG`, `REFUSED`, `KEY_FILE_LOCKED` for a wrong
 *   passphrase or key; Problem `STORE_LOCKED`
 */
export async function keysRotatePassphrase(
  flags: Input<'keys rotate-passphrase'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { config } = await loadCommandConfig(options.home, context);
  const command = passphraseCommandOf(options.home, config);
  await changePassphrase(context, {
    home: options.home,
    config,
    identity: flags.identity,
    offlinePassphrase: offlinePassphraseOf(context, options),
    oldPassphrase: () => oldPassphrase(flags, context),
    newPassphrase: () => newPassphrase(flags, command, context),
  });
  return {
    json: { rotated: true },
    text: 'the shares of this home have the new passphrase; use it at the next start. Older backups keep the old one. If it was stolen, this is not enough: see docs/backups.md#a-new-passphrase',
  };
}

async function oldPassphrase(
  { passphraseFile }: Input<'keys rotate-passphrase'>,
  context: CommandContext,
): Promise<string> {
  if (passphraseFile === undefined) context.stderr.write('The old one. ');
  const found = await findPassphrase(context, { passphraseFile, isNew: false });
  if (found === undefined)
    throw usageError('there is no terminal to ask at; give the old passphrase with --passphrase-file FILE');
  return found;
}

async function newPassphrase(
  { newPassphraseFile }: Input<'keys rotate-passphrase'>,
  command: PassphraseCommand | undefined,
  context: CommandContext,
): Promise<string> {
  if (newPassphraseFile === undefined) context.stderr.write('The new one. ');
  // The credential of a service is the old passphrase.
  const asked = { ...context, environment: {} };
  const found = await findPassphrase(asked, { passphraseFile: newPassphraseFile, isNew: true });
  if (found === undefined) throw usageError('there is no terminal to ask at; give --new-passphrase-file FILE');
  if (command && found !== (await findPassphrase(context, { passphraseFile: undefined, command, isNew: false })))
    throw refused(
      'keys.passphraseCommand does not print the new passphrase, so the next start would fail. Nothing was changed. Keep the old passphrase in a file, put the new one into the secret store, and run this again',
    );
  return found;
}
