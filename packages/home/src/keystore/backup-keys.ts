/**
 * Backup keys: age keys whose private parts are kept offline. Every share is encrypted to them too,
 * so a plain copy of the shares is a backup.
 *
 * An age file does not say who can open it. So the header of a share has a mark, which is a hash of
 * its backup keys. It is a stanza of a type of our own, and age ignores types that it does not
 * know. The mark is written with the share. So no crash comes between the two.
 */

import { createHash } from 'node:crypto';
import { Encrypter, Stanza } from 'age-encryption';

const MARK = 'quorumsign/backup';
/** The mark is the first stanza, so it ends within these bytes. */
const MARK_BYTES_MAX = 100;
const RECIPIENT = /^age1[02-9ac-hj-np-z]{58}$/;

/**
 * @returns undefined for an age recipient (X25519), otherwise the problem, without the text: it may
 *   be a secret
 */
export function backupKeyProblem(text: string): string | undefined {
  if (/age-secret-key-/i.test(text))
    return 'this is a PRIVATE key, which must never be on this machine; make a new pair elsewhere with age-keygen, and give its public key';
  if (text.startsWith('ssh-')) return 'this is an ssh key, not an age key (age1…); make one with age-keygen';
  return isRecipient(text)
    ? undefined
    : 'this is not a public key of age, or it is mistyped; age-keygen prints age1 and 58 more characters';
}

function isRecipient(text: string): boolean {
  if (!RECIPIENT.test(text)) return false;
  try {
    new Encrypter().addRecipient(text);
    return true;
  } catch {
    return false; // the checksum is wrong
  }
}

export function addBackupKeys(encrypter: Encrypter, keys: readonly string[]): void {
  if (keys.length === 0) return;
  const mark = new Stanza([MARK, hashOf(keys)], new Uint8Array());
  encrypter.addRecipient({ wrapFileKey: () => [mark] });
  for (const key of keys) encrypter.addRecipient(key);
}

/** Whether a share was encrypted to exactly these backup keys, beside the key of its home. */
export function hasBackupKeys(content: Uint8Array, keys: readonly string[]): boolean {
  const start = Buffer.from(content.subarray(0, MARK_BYTES_MAX)).toString('latin1');
  const found = start.split('\n').find((line) => line.startsWith(`-> ${MARK} `));
  return found === (keys.length === 0 ? undefined : `-> ${MARK} ${hashOf(keys)}`);
}

/** The order of the keys does not matter. */
function hashOf(keys: readonly string[]): string {
  return createHash('sha256')
    .update([...new Set(keys)].sort().join('\n'))
    .digest('base64url');
}
