/** What new key shares are encrypted to, and the checks of a home key that an operator gives. */

import { usageError } from '@quorumsign/base';
import { backupKeyProblem } from '../keystore/backup-keys.js';
import { type PreparedHomeKey, readPreparedHomeKey } from '../keystore/prepared-home-key.js';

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

/** @param value - the file that `initHomeKey` has written. @throws Problem `USAGE`; KeystoreError */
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
