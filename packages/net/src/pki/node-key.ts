/**
 * Reads a private key of any common kind: PKCS #8, PKCS #1 (`RSA PRIVATE KEY`) or SEC 1
 * (`EC PRIVATE KEY`). Each may be protected by a passphrase (encrypted PKCS #8, or the older
 * `Proc-Type: 4,ENCRYPTED`). This is for files between a node and this signer. The cluster's own
 * keys are read strictly, in `pem.ts`.
 *
 * No error message and no `cause` contains anything about the key's bytes or the passphrase.
 */

import { createPrivateKey, type KeyObject } from 'node:crypto';
import { PkiError } from './errors.js';
import { readPemBlocks } from './node-pem.js';
import { type PemBlock, pemBlocks } from './pem.js';

/**
 * Smallest RSA key, in bits. Go, and OpenSSL at its usual level, accept this size without a
 * warning.
 */
export const RSA_BITS_MIN = 2048;
const CURVES: Readonly<Record<string, string>> = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' };
const KEY_LABELS = ['PRIVATE KEY', 'ENCRYPTED PRIVATE KEY', 'RSA PRIVATE KEY', 'EC PRIVATE KEY'];

/**
 * Reads the only private key in a text. Ignores certificates and EC parameters beside it.
 *
 * @param what - how messages name the key
 * @param passphrase - for a protected key; ignored if the key is not protected
 * @throws PkiError `NODE_KEY_MALFORMED`, `NODE_KEY_ENCRYPTED` (no passphrase given),
 *   `NODE_KEY_PASSPHRASE` (wrong passphrase)
 */
export function readNodeKey(what: string, text: string, passphrase?: string): KeyObject {
  const block = keyBlock(what, text);
  if (isProtected(block) && passphrase === undefined) throw new PkiError({ code: 'NODE_KEY_ENCRYPTED', what });
  const key = decode(what, block, passphrase);
  const problem = keyProblem(key);
  if (problem !== undefined) throw malformed(what, problem);
  return key;
}

/** Whether the only key in a text needs a passphrase. @throws PkiError `NODE_KEY_MALFORMED` */
export function isNodeKeyEncrypted(what: string, text: string): boolean {
  return isProtected(keyBlock(what, text));
}

/** Whether a text contains a private key. The key may still be unreadable. */
export function holdsPrivateKey(text: string): boolean {
  return pemBlocks(text).some(({ label }) => KEY_LABELS.includes(label));
}

/**
 * The kind of a key, for people to read: `RSA 2048`, `EC P-256`, `Ed25519`. For other keys, their
 * type.
 */
export function keyKindOf(key: KeyObject): string {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  if (type === 'rsa') return `RSA ${details?.modulusLength ?? '?'}`;
  if (type === 'ec') return `EC ${CURVES[details?.namedCurve ?? ''] ?? details?.namedCurve ?? '?'}`;
  if (type === 'ed25519') return 'Ed25519';
  return type ?? 'unknown';
}

/**
 * @returns undefined if nodes and this signer can use the key, private or public; otherwise its
 *   kind, in words
 */
export function keyProblem(key: KeyObject): string | undefined {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  const fine =
    type === 'ed25519' ||
    (type === 'rsa' && (details?.modulusLength ?? 0) >= RSA_BITS_MIN) ||
    (type === 'ec' && CURVES[details?.namedCurve ?? ''] !== undefined);
  return fine ? undefined : `a key of kind ${keyKindOf(key)}`;
}

function keyBlock(what: string, text: string): PemBlock {
  const blocks = readPemBlocks(text);
  if (typeof blocks === 'string') throw malformed(what, blocks);
  const keys = blocks.filter(({ label }) => KEY_LABELS.includes(label));
  const [key] = keys;
  if (key !== undefined && keys.length === 1) return key;
  const labels = [...new Set(blocks.map(({ label }) => `"${label}"`))].join(', ');
  if (labels.includes('"OPENSSH PRIVATE KEY"')) throw malformed(what, 'an SSH key; TLS needs one of its own');
  throw malformed(what, keys.length === 0 ? `only ${labels}` : `${keys.length} keys in one file`);
}

function isProtected({ label, text }: PemBlock): boolean {
  return label === 'ENCRYPTED PRIVATE KEY' || /^Proc-Type:\s*4\s*,\s*ENCRYPTED\s*$/m.test(text);
}

function decode(what: string, block: PemBlock, passphrase: string | undefined): KeyObject {
  try {
    return createPrivateKey({ key: block.text, passphrase });
  } catch (error) {
    if (!isProtected(block) || !block.text.includes(`-----END ${block.label}-----`))
      throw malformed(what, 'bytes that do not decode: half a file, or damaged lines');
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    // Only this code means that the cipher is not supported. About one in 256 wrong passphrases
    // gives ERR_OSSL_UNSUPPORTED, without EVP.
    if (code === 'ERR_OSSL_EVP_UNSUPPORTED') {
      throw malformed(
        what,
        'a passphrase protection that this OpenSSL does not have; protect it again with openssl pkcs8 -topk8',
      );
    }
    throw new PkiError({ code: 'NODE_KEY_PASSPHRASE', what });
  }
}

function malformed(what: string, found: string): PkiError {
  return new PkiError({ code: 'NODE_KEY_MALFORMED', what, found });
}
