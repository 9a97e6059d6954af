/**
 * A whole file in the age format, such as a backup. The `age` command opens it too.
 *
 * age allows no key beside a passphrase. So a file has the one or the other.
 */

import { armor, Decrypter, Encrypter } from 'age-encryption';
import { assertKnownEncryption, encryptWithPassphrase, hasPassphrase, isWrongKey } from './home-key.js';

const ARMOR_BEGIN = '-----BEGIN AGE ENCRYPTED FILE-----';
const AGE_BEGIN = 'age-encryption.org/v';
/** Room for empty lines before the armor. */
const BEGIN_BYTES_MAX = 100;

/** Keys cost no time. A passphrase blocks the process for a second, and takes 256 MiB. */
export type Seal =
  | { readonly recipients: readonly string[] }
  | { readonly passphrase: string; readonly workFactor?: number | undefined };

export interface UnsealKeys {
  /** The private part of a backup key. */
  readonly identity?: string | undefined;
  /** Called only if a passphrase is needed. */
  passphrase(): Promise<string | undefined>;
}

export type Unsealed =
  | { readonly kind: 'opened'; readonly content: Uint8Array }
  /** `wrong` may also be damage in the first lines of the file: age cannot tell. */
  | { readonly kind: 'missing' | 'wrong'; readonly needs: 'key' | 'passphrase' }
  | { readonly kind: 'damaged' | 'not-age' };

export async function sealFile(content: Uint8Array, seal: Seal): Promise<Uint8Array> {
  if ('passphrase' in seal) return await encryptWithPassphrase(content, seal);
  if (seal.recipients.length === 0) throw new Error('a file without recipients could never be opened');
  const encrypter = new Encrypter();
  for (const recipient of seal.recipients) encrypter.addRecipient(recipient);
  return await encrypter.encrypt(content);
}

/** The same file as text, which survives a terminal. */
export function armorSealed(sealed: Uint8Array): string {
  return armor.encode(sealed);
}

/**
 * @param file - for messages
 * @param given - binary or as text
 * @throws Problem `NEWER_RELEASE`
 */
export async function unsealFile(file: string, given: Uint8Array, keys: UnsealKeys): Promise<Unsealed> {
  const begin = Buffer.from(given.subarray(0, BEGIN_BYTES_MAX)).toString('latin1');
  const isText = begin.trimStart().startsWith(ARMOR_BEGIN);
  if (!isText && !begin.startsWith(AGE_BEGIN)) return { kind: 'not-age' };
  const sealed = isText ? withoutArmor(given) : given;
  if (sealed === undefined) return { kind: 'damaged' };
  assertKnownEncryption(file, sealed);
  const needs = hasPassphrase(sealed) ? 'passphrase' : 'key';
  const secret = needs === 'key' ? keys.identity : await keys.passphrase();
  if (secret === undefined) return { kind: 'missing', needs };
  const decrypter = new Decrypter();
  if (needs === 'key') decrypter.addIdentity(secret);
  else decrypter.addPassphrase(secret);
  try {
    return { kind: 'opened', content: await decrypter.decrypt(sealed) };
  } catch (cause) {
    return isWrongKey(cause) ? { kind: 'wrong', needs } : { kind: 'damaged' };
  }
}

function withoutArmor(text: Uint8Array): Uint8Array | undefined {
  try {
    return armor.decode(Buffer.from(text).toString('latin1'));
  } catch {
    return undefined; // cut off, or not base64
  }
}
