/** The requests that need the passphrase. `cluster apply` runs them with the service's environment and credentials. */

import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { assertNothingThere, findPassphrase, type HomeContext, loadConfig, readHomeRecipient } from '@quorumsign/home';
import { prepareHomeKey } from '@quorumsign/home/keystore';
import { PREPARED_KEY_FILE } from './delivery.js';

/** As `keys init`, with the passphrase from a secret store. @throws Problem, KeystoreError */
export async function makeSecret(context: HomeContext, home: string, argv: readonly string[]): Promise<void> {
  const out = join(home, PREPARED_KEY_FILE);
  await assertNothingThere(out);
  const passphrase = await findPassphrase(context, { passphraseFile: undefined, command: { home, argv }, isNew: true });
  if (passphrase === undefined) throw usageError('keys.passphraseCommand gave no passphrase');
  await prepareHomeKey(out, { passphrase, workFactor: context.shareWorkFactor });
}

/** Writes nothing. @param command - in place of the home's own. @throws Problem; KeystoreError `KEY_FILE_LOCKED` */
export async function trySecret(context: HomeContext, home: string, command: string[] | undefined): Promise<void> {
  const { keys, ...rest } = await loadConfig(home);
  const config = { ...rest, keys: { ...keys, passphraseCommand: command ?? keys.passphraseCommand } };
  await readHomeRecipient(context, { home, config, passphraseFile: context.environment.QUORUMSIGN_PASSPHRASE_FILE });
}
