/** What can be said of one certificate, without its path to an authority. `openssl-verdict.ts` has the path. */

import { createPublicKey, type KeyObject, sign, verify, type X509Certificate } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { keyProblem } from './node-pem.js';
import { keyMismatch, nodeExpired, notYetValid } from './problems.js';

/** `signer`: this signer shows it to nodes that dial. `node`: the node shows it. */
export type NodeCertificateRole = 'signer' | 'node';

export const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
export const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
const USAGE_OIDS = { node: CLIENT_AUTH, signer: SERVER_AUTH };
const ANY_USAGE = '2.5.29.37.0';
const USAGE_NAMES: Readonly<Record<string, string>> = {
  [SERVER_AUTH]: 'server authentication',
  [CLIENT_AUTH]: 'client authentication',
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

/** @throws Problem `NODE_EXPIRED`, `NODE_NOT_YET_VALID` */
export function assertValid(what: string, certificate: X509Certificate, now: Date): void {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  // Written with `!`, because a comparison with an unreadable date is always false. So such a date
  // is refused.
  if (!(now >= notBefore)) throw notYetValid('NODE_NOT_YET_VALID', what, notBefore, now);
  if (!(now <= notAfter)) throw nodeExpired(what, notAfter, now);
}

/** The earliest end of validity in a chain. */
export function earliestEnd(chain: readonly X509Certificate[]): Date {
  return new Date(Math.min(...chain.map(({ validTo }) => Date.parse(validTo))));
}

/**
 * Checks what needs no issuer: the certificate is valid now, strong enough, and usable for the
 * role.
 *
 * @throws Problem `NODE_EXPIRED`, `NODE_NOT_YET_VALID`, `NODE_USAGE`, `NODE_WEAK`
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
    throw new Problem('NODE_WEAK', `expected ${expected}, found ${weak}`, { place: what });
  }
  if (mayBeUsed(certificate, role)) return;
  const expected = role === 'node' ? 'client authentication (clientAuth)' : 'server authentication (serverAuth)';
  const found = `extended key usage ${usagesOf(certificate).join(', ')} only`;
  throw wrongUsage(what, role, expected, found);
}

export function wrongUsage(what: string, role: NodeCertificateRole, expected: string, found: string): Problem {
  const text = `it must allow ${expected}, but has ${found}; issue one with quorumsign certs issue --for ${role}`;
  return new Problem('NODE_USAGE', text, { place: what });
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

/** Signed to test a key. Nothing else uses this text, so the signature is of no use to anyone. */
const PROBE = Buffer.from('quorumsign: does this key fit its certificate?');

/** @throws Problem `KEY_MISMATCH` */
export function checkPrivateKey(what: string, certificate: X509Certificate, key: KeyObject): void {
  if (!keyFits(certificate, key)) throw keyMismatch(what);
}

/**
 * Whether a private key belongs to a certificate. Comparing the public keys is not enough: a damaged
 * key file may have the right public half and a wrong private half. So this also signs and verifies.
 */
export function keyFits(certificate: X509Certificate, key: KeyObject): boolean {
  try {
    const own = certificate.publicKey;
    // Check this before `equals`. If `equals` compares keys of different kinds, it leaves an error
    // in OpenSSL's queue. The next key that is read is then refused, even if it is good (seen with
    // Node 20).
    if (key.asymmetricKeyType !== own.asymmetricKeyType) return false;
    if (key.asymmetricKeyDetails?.namedCurve !== own.asymmetricKeyDetails?.namedCurve) return false;
    const same = createPublicKey(key).equals(own);
    // Ed25519 signs the message itself and takes no digest.
    const digest = key.asymmetricKeyType === 'ed25519' ? null : 'sha256';
    return same && verify(digest, PROBE, own, sign(digest, PROBE, key));
  } catch {
    return false; // OpenSSL refuses to use the key at all, so it does not fit.
  }
}
