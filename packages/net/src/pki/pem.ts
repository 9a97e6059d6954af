/**
 * Reads the cluster's own PEM files strictly. OpenSSL skips what it does not understand, so a file
 * counts only if it is what OpenSSL would write, apart from white space. So damage is always found,
 * and no key travels unnoticed in a file of certificates.
 */

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { Problem } from '@quorumsign/base';

/** Largest PEM text that is read: 64 KiB. Ours have about 1 KiB. */
export const PEM_BYTES_MAX = 64 * 1024;
/**
 * The most authorities in one ca.pem. This is enough even if a second rotation begins during the
 * first.
 */
const AUTHORITIES_MAX = 4;

export interface PemBlock {
  /** For example `CERTIFICATE`. */
  readonly label: string;
  /** From its first line to the next block. OpenSSL ignores what follows its last line. */
  readonly text: string;
}

/** Cuts a text into its blocks, because Node reads only the first one of a text. */
export function pemBlocks(pem: string): PemBlock[] {
  return pem.split(/^(?=-----BEGIN )/m).flatMap((text) => {
    const label = /^-----BEGIN ([A-Z0-9 ]{1,40})-----/.exec(text)?.[1];
    return label === undefined ? [] : { label, text };
  });
}

/** @param encoded - PEM or DER. @returns undefined if OpenSSL cannot read it */
export function decodeCertificate(encoded: string | Uint8Array): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(encoded);
    // OpenSSL parses the public key only on demand, and may throw then.
    void certificate.publicKey;
    return certificate;
  } catch {
    return undefined;
  }
}

/**
 * Parses exactly one certificate.
 *
 * @param what - how messages name it
 * @throws Problem `CERTIFICATE_MALFORMED`
 */
export function parseCertificatePem(what: string, pem: string): X509Certificate {
  const [certificate] = parseCertificatesPem(what, pem, 1);
  if (certificate === undefined) throw new Error('impossible: a file without a certificate');
  return certificate;
}

/**
 * Parses 1 to `countMax` certificates.
 *
 * @throws Problem `CERTIFICATE_MALFORMED`
 */
export function parseCertificatesPem(what: string, pem: string, countMax = AUTHORITIES_MAX): X509Certificate[] {
  if (pem.trim() === '') throw malformed(what, 'an empty file');
  const blocks = pemBlocks(pem);
  const other = blocks.find(({ label }) => label !== 'CERTIFICATE');
  if (other !== undefined) throw malformed(what, `a block "${other.label}"`);
  if (blocks.length > countMax)
    throw malformed(what, `${blocks.length} certificates, where at most ${countMax} belong`);
  const certificates = blocks.flatMap(({ text }) => decodeCertificate(text) ?? []);
  if (!isSameText(pem, certificates.join(''))) throw malformed(what, 'a damaged PEM block, or other text');
  return certificates;
}

/**
 * Parses exactly one unencrypted PKCS #8 key on P-256.
 *
 * @throws Problem `KEY_MALFORMED`
 */
export function parsePrivateKeyPem(what: string, pem: string): KeyObject {
  const refuse = (reason: string): Problem =>
    new Problem('KEY_MALFORMED', `expected one whole PKCS #8 private key on P-256, found ${reason}`, { place: what });
  if (pem.trim() === '') throw refuse('an empty file');
  const other = pemBlocks(pem).find(({ label }) => label !== 'PRIVATE KEY');
  if (other !== undefined) throw refuse(`a block "${other.label}"`);
  let key: KeyObject;
  try {
    key = createPrivateKey(pem);
  } catch {
    // No `cause`: OpenSSL's error does not help the reader, and nothing about the key's bytes may
    // leave this function.
    throw refuse('text that does not decode');
  }
  if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw refuse(`a key of type ${key.asymmetricKeyType}`);
  if (!isSameText(pem, encodePrivateKey(key))) throw refuse('a damaged PEM block, or other text');
  return key;
}

/** As unencrypted PKCS #8 in PEM. */
export function encodePrivateKey(key: KeyObject): string {
  return key.export({ format: 'pem', type: 'pkcs8' }).toString();
}

function isSameText(one: string, other: string): boolean {
  const space = /[ \t\r\n]/g;
  return one.replace(space, '') === other.replace(space, '');
}

function malformed(what: string, reason: string): Problem {
  return new Problem('CERTIFICATE_MALFORMED', `expected one whole X.509 certificate, found ${reason}`, { place: what });
}
