/** What can be said of one certificate, without its path to an authority. `openssl-verdict.ts` has the path. */

import type { X509Certificate } from 'node:crypto';
import { PkiError } from './errors.js';
import type { NodeCertificateRole } from './node-errors.js';
import { keyProblem } from './node-key.js';

const USAGE_OIDS = { node: '1.3.6.1.5.5.7.3.2', signer: '1.3.6.1.5.5.7.3.1' };
const ANY_USAGE = '2.5.29.37.0';
const USAGE_NAMES: Readonly<Record<string, string>> = {
  '1.3.6.1.5.5.7.3.1': 'server authentication',
  '1.3.6.1.5.5.7.3.2': 'client authentication',
  '1.3.6.1.5.5.7.3.3': 'code signing',
  '1.3.6.1.5.5.7.3.4': 'e-mail protection',
  '1.3.6.1.5.5.7.3.8': 'time stamping',
  '1.3.6.1.5.5.7.3.9': 'OCSP signing',
  [ANY_USAGE]: 'any usage',
};

/** The extended key usages of a certificate in words; empty if they are not restricted. */
export function usagesOf(certificate: X509Certificate): string[] {
  const oids: readonly string[] = certificate.keyUsage ?? [];
  return oids.map((oid) => USAGE_NAMES[oid] ?? oid);
}

/**
 * Whether `issuer` signed `certificate`: the names match, the issuer may sign certificates, and the
 * signature verifies.
 */
export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  } catch {
    return false; // OpenSSL cannot use the key, so it has signed nothing.
  }
}

/** Whether a certificate signed itself. */
export function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && verifies(certificate, certificate);
}

/** @throws PkiError `NODE_EXPIRED`, `NODE_NOT_YET_VALID` */
export function assertValid(what: string, certificate: X509Certificate, now: Date): void {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  // Written with `!`, because a comparison with an unreadable date is always false. So such a date
  // is refused.
  if (!(now >= notBefore)) throw new PkiError({ code: 'NODE_NOT_YET_VALID', what, notBefore, now });
  if (!(now <= notAfter)) throw new PkiError({ code: 'NODE_EXPIRED', what, notAfter, now });
}

/** The earliest end of validity in a chain. */
export function earliestEnd(chain: readonly X509Certificate[]): Date {
  return new Date(Math.min(...chain.map(({ validTo }) => Date.parse(validTo))));
}

/**
 * Checks what needs no issuer: the certificate is valid now, strong enough, and usable for the
 * role.
 *
 * @throws PkiError `NODE_EXPIRED`, `NODE_NOT_YET_VALID`, `NODE_USAGE`, `NODE_WEAK`
 */
export function assertCertificateUsable(
  what: string,
  certificate: X509Certificate,
  role: NodeCertificateRole,
  now: Date,
): void {
  assertValid(what, certificate, now);
  const weak = keyProblem(certificate.publicKey);
  if (weak !== undefined) {
    const expected = 'a key of RSA 2048 bits or more, EC on P-256, P-384 or P-521, or Ed25519';
    throw new PkiError({ code: 'NODE_WEAK', what, expected, found: weak });
  }
  if (mayBeUsed(certificate, role)) return;
  const expected = role === 'node' ? 'client authentication (clientAuth)' : 'server authentication (serverAuth)';
  const found = `extended key usage ${usagesOf(certificate).join(', ')} only`;
  throw new PkiError({ code: 'NODE_USAGE', what, expected, found, role });
}

/** "Any usage" is enough for Go, which verifies a signer, but not for OpenSSL, which verifies a node. */
function mayBeUsed(certificate: X509Certificate, role: NodeCertificateRole): boolean {
  const usages: readonly string[] = certificate.keyUsage ?? [];
  return usages.length === 0 || usages.includes(USAGE_OIDS[role]) || (role === 'signer' && usages.includes(ANY_USAGE));
}

/** Checks only the signature. */
function verifies(certificate: X509Certificate, issuer: X509Certificate): boolean {
  try {
    return certificate.verify(issuer.publicKey);
  } catch {
    return false; // The keys are of different kinds.
  }
}

/** A subject or issuer on one line, at most 200 characters. */
export function oneLine(name: string | undefined): string {
  return (name ?? '').replaceAll('\n', ', ').slice(0, 200);
}
