/** Finds the keys in `offline` without opening a sealed one. Whatever else lies there is passed over. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isMissing, messageOf, readInput } from '@quorumsign/base';
import { filesWithClearKeys, readPemText, recipientOfClearKey } from '@quorumsign/home';
import { backupKeyProblem, KEY_FILE_BYTES_MAX, readKeyText, unsealFile } from '@quorumsign/home/keystore';
import type { OfflineFile, Wanted } from '../file/schema.js';

/** It begins with the name of a cosigner, and so never with the dot of a Mac's `._` file. */
const BACKUP_KEY = /^([A-Za-z0-9][\w.-]*)-backup(?:-(\w+))?\.key$/;

export const NO_PASSPHRASE = { passphrase: async (): Promise<undefined> => undefined };

/** In `offline`. It has the new keys until `cluster replace-secrets` has ended, and so tells the next run to go on. */
export const UNFINISHED_REPLACEMENT = 'unfinished-replacement';

export function caKeyFile(offline: string): string {
  return join(offline, 'ca', 'ca-key.pem');
}

/** The name has the public key, so that a plan needs no passphrase, and no key overwrites another. */
export function backupKeyFile(offline: string, cosigner: string, recipient: string): string {
  return join(offline, `${cosigner}-backup-${recipient}.key`);
}

/** Never rejects. */
export async function findOfflineKeys(
  offline: string,
): Promise<Pick<Wanted, 'caKey' | 'offlineCa' | 'backupKeys' | 'unusable' | 'clearCopies'>> {
  const unusable: string[] = [];
  const passOver = (error: unknown): undefined => {
    if (!isMissing(error)) unusable.push(messageOf(error));
  };
  const backupKeys: Wanted['backupKeys'][number][] = [];
  for (const found of (await readdir(offline).catch(passOver))?.sort() ?? []) {
    if (found === UNFINISHED_REPLACEMENT)
      unusable.push(`${join(offline, found)}. Run quorumsign cluster replace-secrets again, which has not ended`);
    const [, name, named = ''] = BACKUP_KEY.exec(found) ?? [];
    if (name === undefined) continue;
    const key = await look(join(offline, found)).catch(passOver);
    if (key?.isSealed) backupKeys.push({ ...key, name, recipient: backupKeyProblem(named) ? undefined : named });
    else if (key !== undefined) {
      const recipient = await recipientOfClearKey(key.file).catch(passOver);
      if (recipient !== undefined) backupKeys.push({ ...key, name, recipient });
    }
  }
  const clearCopies = (await filesWithClearKeys(offline)).filter(
    (file) => !backupKeys.some((key) => key.file === file),
  );
  const ca = join(offline, 'ca', 'ca.pem');
  const offlineCa = await stat(ca)
    .then((found) => (found.isFile() ? readPemText(ca) : undefined))
    .catch(passOver);
  return { caKey: await look(caKeyFile(offline)).catch(passOver), offlineCa, backupKeys, unusable, clearCopies };
}

/** @returns undefined for a directory, and for a pipe, which would wait for ever */
async function look(file: string): Promise<OfflineFile | undefined> {
  if (!(await stat(file)).isFile()) return undefined;
  const found = await unsealFile(file, await readInput(file, KEY_FILE_BYTES_MAX), NO_PASSPHRASE);
  const isSealed = found.kind === 'missing' && found.needs === 'passphrase';
  // It says what is wrong with any other age file.
  if (!isSealed) await readKeyText(file);
  return { file, isSealed };
}
