/**
 * Checks the files of the signer's own server for nodes, together, before anything starts with
 * them. The certificate (with its intermediates) must be for servers and valid now, and the key
 * must belong to it. If nodes are asked for a certificate, this also checks the authority for
 * nodes.
 *
 * Whether a node accepts the certificate depends on what that node trusts and dials, see
 * {@link checkServerCertificate}.
 */

import type { X509Certificate } from 'node:crypto';
import { readNodeCertificates, readNodeKey } from './node-pem.js';
import { assertCertificateUsable, earliestEnd, isSelfSigned, keyFits, oneLine } from './one-certificate.js';
import { keyMismatch, noAltName, noChain, nodeExpired, notCertificates } from './problems.js';
import { commonNameOf, formatSubjectAltName, readSubjectAltNames } from './subject-alt-name.js';
import { type NamedText, warnOfExpiry } from './tls-identity.js';

export interface NodeServerFiles {
  /** PEM in any common form, the signer's own certificate first. */
  readonly certificate: NamedText;
  /** Not encrypted. A server that starts by itself has nobody to ask for a passphrase. */
  readonly key: NamedText;
  /** Undefined if nodes are not asked for a certificate. */
  readonly clientCa?: NamedText | undefined;
}

export interface CheckedServerFiles {
  /** The signer's own certificate first. */
  readonly chain: readonly X509Certificate[];
  readonly subjectAltNames: readonly string[];
  /** The earliest end of validity in the chain. */
  readonly notAfter: Date;
  /** Problems that do not prevent a start, in words. */
  readonly warnings: readonly string[];
}

/**
 * Checks that a server's files fit together and are valid now.
 *
 * @throws Problem `NODE_CERTIFICATE_MALFORMED`, `NODE_KEY_MALFORMED`, `NODE_KEY_ENCRYPTED`,
 *   `KEY_MISMATCH`, `NODE_EXPIRED`, `NODE_NOT_YET_VALID`, `NODE_USAGE`, `NODE_WEAK`,
 *   `NODE_SAN_MISSING`, `NODE_CHAIN`
 */
export function checkNodeServerFiles(files: NodeServerFiles, now: Date): CheckedServerFiles {
  const { what } = files.certificate;
  const chain = readNodeCertificates(what, files.certificate.text);
  const [own] = chain;
  if (own === undefined) throw new Error('impossible: a chain without a certificate');
  checkKey(files, chain);
  for (const [at, certificate] of chain.entries()) {
    assertCertificateUsable(at === 0 ? what : `${what}: "${oneLine(certificate.subject)}"`, certificate, 'signer', now);
  }
  const subjectAltNames = readSubjectAltNames(own).map(formatSubjectAltName);
  if (subjectAltNames.length === 0) throw noAltName(what, commonNameOf(own));
  const notAfter = earliestEnd(chain);
  const expiry = [warnOfNodeExpiry(what, notAfter, now)];
  if (files.clientCa !== undefined) expiry.push(checkClientCa(files.clientCa, now));
  return { chain, subjectAltNames, notAfter, warnings: expiry.filter((each) => each !== undefined) };
}

/** The warning that a certificate ends soon, in words; undefined if there is enough time. */
export function warnOfNodeExpiry(what: string, notAfter: Date, now: Date): string | undefined {
  return warnOfExpiry(what, notAfter, now, 'issue a new one and put it in its place');
}

function checkKey({ certificate, key }: NodeServerFiles, chain: readonly X509Certificate[]): void {
  const privateKey = readNodeKey(key.what, key.text);
  const at = chain.findIndex((each) => keyFits(each, privateKey));
  if (at < 0) throw keyMismatch(key.what);
  if (at === 0) return;
  const found = `the certificate of ${key.what} in place ${at + 1}; put it first, its intermediates after it`;
  throw notCertificates(certificate.what, found);
}

/** @returns a warning if the last of its authorities ends soon */
function checkClientCa({ what, text }: NamedText, now: Date): string | undefined {
  const authorities = readNodeCertificates(what, text);
  const usable = authorities.filter((each) => isSelfSigned(each));
  if (usable.length === 0) {
    const issuer = oneLine(authorities[0]?.issuer);
    const reason = 'the file has no CA that signed itself';
    throw noChain({ what, caWhat: what }, reason, issuer);
  }
  const ends = usable.map(({ validTo }) => Date.parse(validTo));
  const notAfter = new Date(Math.max(...ends));
  if (notAfter < now) throw nodeExpired(what, notAfter, now);
  return warnOfNodeExpiry(what, notAfter, now);
}
