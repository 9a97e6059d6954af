/** The key to which the shares of one home are encrypted, its passphrase, and how an operator names it. */

import { resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/permissions.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { assertNothingThere } from '../create/fresh-folder.js';
import { homePaths } from '../home-paths.js';
import { backupKeyProblem } from '../keystore/backup-keys.js';
import { hasHomeKey, readHomeKey } from '../keystore/home-key.js';
import { type OfflinePassphrase, readBackupKey } from '../keystore/offline-key.js';
import { type PreparedHomeKey, prepareHomeKey, readPreparedHomeKey } from '../keystore/prepared-home-key.js';
import { replaceHomeKey, rotatePassphrase } from '../keystore/rotate-passphrase.js';
import { findPassphrase, passphraseCommandOf } from '../passphrase/find.js';
import { assertStopped } from '../state/assert-stopped.js';

const NO_TERMINAL = 'There is no terminal to ask for the passphrase. Give --passphrase-file FILE';

export interface InitHomeKeyRequest {
  readonly out: string;
  readonly passphraseFile?: string | undefined;
}

/**
 * Writes the key of a home that is not made yet.
 *
 * @returns the file, and the public key
 * @throws Problem `USAGE`, `FILE`, `WOULD_OVERWRITE`, `key`
 */
export async function initHomeKey(
  context: HomeContext,
  request: InitHomeKeyRequest,
): Promise<{ out: string; homeKey: string }> {
  const out = resolve(request.out);
  await assertNothingThere(out);
  const passphrase = await findPassphrase(context, { passphraseFile: request.passphraseFile, isNew: true });
  if (passphrase === undefined) throw usageError(NO_TERMINAL);
  const homeKey = await prepareHomeKey(out, { passphrase, workFactor: context.shareWorkFactor });
  return { out, homeKey };
}

/** @returns the public key; undefined if the home has none. @throws Problem `USAGE`, `KEY_FILE_LOCKED` */
export async function readHomeRecipient(
  context: HomeContext,
  { home, config, passphraseFile }: ConfiguredHome & { readonly passphraseFile: string | undefined },
): Promise<string | undefined> {
  const directory = homePaths(home).shares;
  if (!(await hasHomeKey(directory))) return undefined;
  const command = passphraseCommandOf(home, config);
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (passphrase === undefined) throw usageError(`${NO_TERMINAL}, or start the cosigner`);
  return (await readHomeKey({ directory, passphrase }))?.recipient;
}

export interface PassphraseChange extends ConfiguredHome {
  /** The file with the private part of a backup key. It stands in for the old passphrase. */
  readonly identity: string | undefined;
  readonly offlinePassphrase?: OfflinePassphrase | undefined;
  oldPassphrase(): Promise<string>;
  newPassphrase(): Promise<string>;
}

/** @throws Problem `KEY_FILE_LOCKED`, `STORE_LOCKED` with `identity`, while the cosigner runs */
export async function changePassphrase(
  context: Pick<HomeContext, 'shareWorkFactor'>,
  { home, config, identity, offlinePassphrase, oldPassphrase, newPassphrase }: PassphraseChange,
): Promise<void> {
  await assertNotRootIn(home);
  const files = {
    directory: homePaths(home).shares,
    backup: config.keys.backup,
    workFactor: context.shareWorkFactor,
  };
  if (identity === undefined) {
    const passphrase = await oldPassphrase();
    // Tried first, because the operator may be told to replace it in the secret store.
    await readHomeKey({ ...files, passphrase });
    await rotatePassphrase({ ...files, passphrase }, await newPassphrase());
  } else {
    await assertStopped(home);
    const backupKey = await readBackupKey(identity, offlinePassphrase);
    await replaceHomeKey({ ...files, backupKey, passphrase: await newPassphrase() });
  }
}

/** With neither, the shares are in the clear. */
export interface ShareLocks<Key> {
  /** By cosigner. */
  readonly homeKeys: ReadonlyMap<string, Key> | undefined;
  readonly passphrase: string | undefined;
}

export const NEW_HOME_KEY_FORM =
  'NAME=FILE for each cosigner, with the file that quorumsign keys init has written on its machine';

export const HOME_KEY_FORM =
  'NAME=age1… for each cosigner, as quorumsign keys show --home-key prints it on its machine';

/** @param value - the file that `initHomeKey` has written. @throws Problem `USAGE`, `key` */
export async function readKeyOfNewHome(value: string): Promise<PreparedHomeKey> {
  if (/^(age1[a-z0-9]{58}$|AGE-SECRET-KEY-)/i.test(value))
    throw usageError(`A new home needs more than a key on the command line. Give --home-key ${NEW_HOME_KEY_FORM}`);
  return await readPreparedHomeKey(value);
}

/** The public key of a home that exists. @throws Problem `USAGE` */
export function parseKeyOfHome({
  name,
  recipient,
}: {
  readonly name: string;
  readonly recipient: string;
}): Pick<PreparedHomeKey, 'recipient'> {
  if (backupKeyProblem(recipient) === undefined) return { recipient };
  if (recipient.startsWith(`${name}=`))
    throw usageError(
      `--home-key has "${name}=" twice. Write --home-key ${name}=age1…: the line that quorumsign keys show --home-key prints has the name already`,
    );
  // The text is left out: it may be a private key.
  throw usageError(`The home key of ${name} is mistyped, or is no public key. Give --home-key ${HOME_KEY_FORM}`);
}
