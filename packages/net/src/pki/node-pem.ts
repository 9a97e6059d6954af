/**
 * Reads PEM files that other tools have written. They may have `openssl … -text` output before a
 * block, Windows line ends, several certificates, or an EC key after its parameters. This is only
 * for files between a node and this signer. The cluster's own files go through the strict reader in
 * `pem.ts`.
 */

import type { X509Certificate } from 'node:crypto';
import { PkiError } from './errors.js';
import { decodeCertificate, type PemBlock, pemBlocks } from './pem.js';

/** Largest text that is read. A chain with `-text` before each certificate has about 40 KiB. */
export const NODE_PEM_BYTES_MAX = 256 * 1024;

/** The blocks of a text in order, or the problem in words. */
export function readPemBlocks(text: string): PemBlock[] | string {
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
 * @throws PkiError `NODE_CERTIFICATE_MALFORMED`
 */
export function readNodeCertificates(what: string, text: string): X509Certificate[] {
  const blocks = readPemBlocks(text);
  if (typeof blocks === 'string') throw malformed(what, blocks);
  if (blocks.some(({ label }) => label === 'X509 CERTIFICATE'))
    throw malformed(
      what,
      `a block "X509 CERTIFICATE", which Go does not read; write it again with openssl x509 -in ${what}`,
    );
  const certificates = blocks.filter(({ label }) => label === 'CERTIFICATE');
  if (certificates.length === 0) throw malformed(what, noCertificate(blocks));
  return certificates.map((block, at) => {
    const certificate = decodeCertificate(block.text);
    if (certificate !== undefined) return certificate;
    throw malformed(what, `that certificate ${at + 1} does not decode: half a file, or damaged or indented lines`);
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

function malformed(what: string, found: string): PkiError {
  return new PkiError({ code: 'NODE_CERTIFICATE_MALFORMED', what, found });
}
