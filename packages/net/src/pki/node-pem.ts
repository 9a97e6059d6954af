/**
 * Reads the PEM files for connections between a node and this signer, which other tools have written.
 * They may have `openssl … -text` output before a block, Windows line ends, several certificates, or
 * an EC key after its parameters. The cluster's own files go through the strict reader in `pem.ts`.
 *
 * A private key may be PKCS #8, PKCS #1 (`RSA PRIVATE KEY`) or SEC 1 (`EC PRIVATE KEY`). Each may be
 * protected by a passphrase (encrypted PKCS #8, or the older `Proc-Type: 4,ENCRYPTED`). No error
 * message and no `cause` contains anything about the key's bytes or the passphrase.
 */

import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import { errnoOf, Problem } from '@quorumsign/base';
import { decodeCertificate, type PemBlock, pemBlocks } from './pem.js';
import { notCertificates } from './problems.js';

/** Largest text that is read. A chain with `-text` before each certificate has about 40 KiB. */
export const NODE_PEM_BYTES_MAX = 256 * 1024;

/** The blocks of a text in order, or the problem in words. */
function readPemBlocks(text: string): PemBlock[] | string {
  if (text.length > NODE_PEM_BYTES_MAX) return `more than ${NODE_PEM_BYTES_MAX} bytes`;
  if (text.trim() === '') return 'an empty file';
  if (text.includes('\0')) return notText(text);
  // OpenSSL skips a byte order mark. Go does not, and so does not find the block after it. The file
  // may be for either of them.
  if (/^(?:\ufeff|\u00ef\u00bb\u00bf)-----BEGIN/.test(text))
    return 'a byte order mark before the first block, which Go does not skip; save the file as UTF-8 without it';
  const blocks = pemBlocks(text);
  return blocks.length > 0 ? blocks : notText(text);
}

/**
 * Reads all certificates of a text, in order. Ignores keys beside them.
 *
 * @param what - how messages name the text
 * @throws Problem `NODE_CERTIFICATE_MALFORMED`
 */
export function readNodeCertificates(what: string, text: string): X509Certificate[] {
  const blocks = readPemBlocks(text);
  if (typeof blocks === 'string') throw notCertificates(what, blocks);
  if (blocks.some(({ label }) => label === 'X509 CERTIFICATE'))
    throw notCertificates(
      what,
      `a block "X509 CERTIFICATE", which Go does not read; write it again with openssl x509 -in ${what}`,
    );
  const certificates = blocks.filter(({ label }) => label === 'CERTIFICATE');
  if (certificates.length === 0) throw notCertificates(what, noCertificate(blocks));
  return certificates.map((block, at) => {
    const certificate = decodeCertificate(block.text);
    if (certificate !== undefined) return certificate;
    throw notCertificates(
      what,
      `that certificate ${at + 1} does not decode: half a file, or damaged or indented lines`,
    );
  });
}

function noCertificate(blocks: readonly PemBlock[]): string {
  const labels = [...new Set(blocks.map(({ label }) => label))];
  if (labels.includes('CERTIFICATE REQUEST') || labels.includes('NEW CERTIFICATE REQUEST'))
    return 'a certificate request; give the certificate that was made from it';
  if (labels.includes('TRUSTED CERTIFICATE'))
    return 'a "TRUSTED CERTIFICATE", which only OpenSSL reads; write it again with openssl x509';
  return `only ${labels.map((label) => `"${label}"`).join(', ')}`;
}

/** Says what a file without any block probably is. */
function notText(text: string): string {
  if (/^(?:\u00ff\u00fe|\u00fe\u00ff)/.test(text))
    return 'UTF-16 text (a Windows shell writes it so); save it as UTF-8';
  // Every DER structure of this kind is a long SEQUENCE, which begins with 30 82.
  if (/^0[\u0080-\u0084]/.test(text))
    return 'binary data, perhaps DER or PKCS #12; convert it with openssl x509 -inform der, or openssl pkcs12';
  if (/^ssh-|OPENSSH/.test(text)) return 'an SSH key; TLS needs a key and certificate of its own';
  return 'no PEM block (-----BEGIN …-----)';
}

/**
 * Smallest RSA key, in bits. Go, and OpenSSL at its usual level, accept this size without a
 * warning.
 */
const RSA_BITS_MIN = 2048;
const CURVES: Readonly<Record<string, string>> = { prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521' };
const KEY_LABELS = ['PRIVATE KEY', 'ENCRYPTED PRIVATE KEY', 'RSA PRIVATE KEY', 'EC PRIVATE KEY'];

/**
 * Reads the only private key in a text. Ignores certificates and EC parameters beside it.
 *
 * @param what - how messages name the key
 * @param passphrase - for a protected key; ignored if the key is not protected
 * @throws Problem `NODE_KEY_MALFORMED`, `NODE_KEY_ENCRYPTED` (no passphrase given),
 *   `NODE_KEY_PASSPHRASE` (wrong passphrase)
 */
export function readNodeKey(what: string, text: string, passphrase?: string): KeyObject {
  const block = keyBlock(what, text);
  if (isProtected(block) && passphrase === undefined)
    throw new Problem(
      'NODE_KEY_ENCRYPTED',
      `this private key is encrypted; give the passphrase, or store it without: openssl pkey -in ${what} -out PLAIN.pem`,
      { place: what },
    );
  const key = decode(what, block, passphrase);
  const problem = keyProblem(key);
  if (problem !== undefined) throw notAKey(what, problem);
  return key;
}

/** Whether the only key in a text needs a passphrase. @throws Problem `NODE_KEY_MALFORMED` */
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
  if (typeof blocks === 'string') throw notAKey(what, blocks);
  const keys = blocks.filter(({ label }) => KEY_LABELS.includes(label));
  const [key] = keys;
  if (key !== undefined && keys.length === 1) return key;
  const labels = [...new Set(blocks.map(({ label }) => `"${label}"`))].join(', ');
  if (labels.includes('"OPENSSH PRIVATE KEY"')) throw notAKey(what, 'an SSH key; TLS needs one of its own');
  throw notAKey(what, keys.length === 0 ? `only ${labels}` : `${keys.length} keys in one file`);
}

function isProtected({ label, text }: PemBlock): boolean {
  return label === 'ENCRYPTED PRIVATE KEY' || /^Proc-Type:\s*4\s*,\s*ENCRYPTED\s*$/m.test(text);
}

function decode(what: string, block: PemBlock, passphrase: string | undefined): KeyObject {
  try {
    return createPrivateKey({ key: block.text, passphrase });
  } catch (error) {
    if (!isProtected(block) || !block.text.includes(`-----END ${block.label}-----`))
      throw notAKey(what, 'bytes that do not decode: half a file, or damaged lines');
    const code = errnoOf(error) ?? '';
    // Only this code means that the cipher is not supported. About one in 256 wrong passphrases
    // gives ERR_OSSL_UNSUPPORTED, without EVP.
    if (code === 'ERR_OSSL_EVP_UNSUPPORTED') {
      throw notAKey(
        what,
        'a passphrase protection that this OpenSSL does not have; protect it again with openssl pkcs8 -topk8',
      );
    }
    throw new Problem('NODE_KEY_PASSPHRASE', 'the passphrase does not open this private key', { place: what });
  }
}

function notAKey(what: string, found: string): Problem {
  return new Problem(
    'NODE_KEY_MALFORMED',
    `expected a private key in PEM (RSA of 2048 bits or more, EC on P-256, P-384 or P-521, Ed25519), found ${found}`,
    { place: what },
  );
}
