/**
 * An offline key: the private part of a backup key, or the key of the cluster's CA. A sealed one is the
 * same text in an age file with a passphrase. Each file has the passphrase itself, and not a key that
 * all of them share, so that it opens alone, wherever it was put away.
 */

import { assertKnownVersion, asUtf8, Problem, readInput, versionLine } from '@quorumsign/base';
import { identityToRecipient } from 'age-encryption';
import { CHECK_THE_PATH, KEY_FILE_BYTES_MAX, readSavedFile, replaceCheckedFile } from '../files/private-file.js';
import { malformed } from '../files/problems.js';
import { armorSealed, sealFile, unsealFile } from './sealed-file.js';

/** Called only for a sealed file. @returns undefined if there is none to be had */
export type OfflinePassphrase = () => Promise<string | undefined>;

export interface OfflineSeal {
  readonly passphrase: string;
  readonly workFactor: number | undefined;
}

export const GIVE_OFFLINE_PASSPHRASE = 'give --offline-passphrase-file FILE, or run this at a terminal';
const NONE: OfflinePassphrase = async () => undefined;

/** Reads a key in the clear or a sealed one. The file may be a pipe. @throws Problem `key`, `NEWER_RELEASE` */
export async function readOfflineKey(file: string, passphrase = NONE, remedy?: string): Promise<Buffer> {
  return await openOfflineKey(file, await readSavedFile(file, true, remedy), passphrase);
}

/** @param file - for messages. @throws Problem `KEY_FILE_SEALED`, `KEY_FILE_MALFORMED`, `NEWER_RELEASE` */
async function openOfflineKey(file: string, content: Buffer, passphrase: OfflinePassphrase): Promise<Buffer> {
  const found = await unsealFile(file, content, { passphrase });
  if (found.kind === 'not-age') return asUtf8(content);
  if (found.kind === 'opened') {
    const key = asUtf8(Buffer.from(found.content.buffer, found.content.byteOffset, found.content.length));
    assertKnownVersion('offlineKey', versionLine(key.toString('latin1', 0, 32)), file);
    return key;
  }
  if ('needs' in found && found.needs === 'passphrase') {
    const problem =
      found.kind === 'wrong'
        ? 'this is not the offline passphrase that seals it'
        : `it is sealed; ${GIVE_OFFLINE_PASSPHRASE}`;
    throw new Problem('KEY_FILE_SEALED', problem, { place: file });
  }
  const problem =
    found.kind === 'damaged'
      ? 'this sealed file is cut off or changed; use another copy'
      : 'this file is encrypted to another key; decrypt it into a pipe: <(age -d -i KEY FILE)';
  throw malformed(file, problem);
}

/** Whatever its mode is: a sealed key needs none, and a clear one that others can read must be sealed all the more. */
export async function readKeyText(file: string, passphrase?: string): Promise<string> {
  return String(await openOfflineKey(file, await readInput(file, KEY_FILE_BYTES_MAX), async () => passphrase));
}

/** As text, which fits into a password manager and onto paper. */
export async function sealOfflineKey(key: string, seal: OfflineSeal): Promise<string> {
  return armorSealed(await sealFile(Buffer.from(key), seal));
}

/**
 * Writes a sealed key in place of a file that may have the only copy. The new file gets the name only
 * when the passphrase has opened it again from the disk.
 *
 * @throws Problem `key`
 */
export async function replaceOfflineKey(file: string, key: string, seal: OfflineSeal): Promise<void> {
  await replaceCheckedFile(file, await sealOfflineKey(key, seal), async (written) => {
    const found = await unsealFile(file, written, { passphrase: async () => seal.passphrase });
    return found.kind === 'opened' && Buffer.from(key).equals(found.content);
  });
}

/**
 * Reads the private part of a backup key, as age-keygen writes it, or sealed. The file may be a pipe.
 *
 * @returns `identity` is secret
 * @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_SEALED`, `KEY_FILE_MALFORMED`
 */
export async function readBackupKey(
  file: string,
  passphrase?: OfflinePassphrase,
): Promise<{ readonly identity: string; readonly recipient: string }> {
  const content = await readOfflineKey(file, passphrase, CHECK_THE_PATH);
  const text = content.toString('latin1');
  content.fill(0);
  return await parseBackupKey(file, text);
}

/** @param file - for messages. @throws Problem `KEY_FILE_MALFORMED` */
export async function parseBackupKey(file: string, text: string): ReturnType<typeof readBackupKey> {
  const lines = text.split('\n').map((line) => line.trim());
  const [identity, ...more] = lines.filter((line) => line !== '' && !line.startsWith('#'));
  try {
    if (identity === undefined || more.length > 0) throw new Error('not one line');
    return { identity, recipient: await identityToRecipient(identity) };
  } catch {
    // The cause is left out: it could show a part of the key.
    const problem =
      'this file does not hold exactly one private key of age (AGE-SECRET-KEY-1…), as age-keygen writes it';
    throw malformed(file, problem);
  }
}
