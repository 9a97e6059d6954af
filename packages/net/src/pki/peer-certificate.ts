/**
 * Checks who the peer is. Both ends of a connection between cosigners do this after the TLS
 * handshake.
 *
 * TLS has already proved that the peer holds the certificate's key. This check proves the rest: the
 * cluster's authority issued the certificate, it is for a cosigner of this cluster, the name is one
 * of those expected, and it is valid now. The check repeats on purpose what TLS checks of the
 * chain. The identity of a peer must not depend on the options of a library two layers below.
 */

import { X509Certificate } from 'node:crypto';
import { type CosignerIdentity, parseIdentityUri } from './cosigner-identity.js';
import { PkiError } from './errors.js';
import { isIssuedBy, oneLine } from './one-certificate.js';
import { parseCertificateDer, parseCertificatesPem } from './pem.js';

export interface PeerCertificatePolicy {
  /** The cluster's authority, PEM. Up to four while one is being replaced. */
  readonly caPem: string;
  readonly cluster: string;
  /**
   * The names that are accepted here. For a dialled cosigner, this is its name. For a cosigner that
   * dials, these are the other names of the list.
   */
  readonly allowedNames: readonly string[];
  readonly now: Date;
  /** How messages name the certificate. Default "peer certificate". */
  readonly what?: string;
}

/**
 * Checks a peer's certificate and returns the cosigner's name.
 *
 * @param certificate - DER, or Node's parsed form
 * @throws PkiError `CERTIFICATE_MALFORMED`, `CHAIN`, `EXPIRED`, `NOT_YET_VALID`, `USAGE`, `SAN`,
 *   `CLUSTER`, `NAME_UNKNOWN`
 */
export function checkPeerCertificate(certificate: Uint8Array | X509Certificate, policy: PeerCertificatePolicy): string {
  const what = policy.what ?? 'peer certificate';
  const parsed = certificate instanceof X509Certificate ? certificate : parseCertificateDer(what, certificate);
  checkChain(what, parsed, policy);
  checkUsage(what, parsed);
  const { cluster, cosigner } = readIdentity(what, parsed);
  if (cluster !== policy.cluster) {
    throw new PkiError({ code: 'CLUSTER', what, expected: policy.cluster, found: cluster });
  }
  if (!policy.allowedNames.includes(cosigner)) {
    throw new PkiError({ code: 'NAME_UNKNOWN', what, expected: policy.allowedNames, found: cosigner });
  }
  return cosigner;
}

/**
 * Reads the only identity in a certificate, and checks nothing else. Ignores names of other kinds
 * (DNS, IP).
 *
 * @throws PkiError `SAN`
 */
export function readIdentity(what: string, certificate: X509Certificate): CosignerIdentity {
  const names = certificate.subjectAltName ?? '';
  // Node puts a name in quotes if it contains one of Node's separators. No identity needs that, and
  // removing the quotes is not worth the risk.
  const uris = names.split(', ').filter((name) => name.startsWith('URI:'));
  const identity = names.includes('"') || uris.length !== 1 ? undefined : parseIdentityUri((uris[0] ?? '').slice(4));
  if (identity === undefined)
    throw new PkiError({ code: 'SAN', what, found: names === '' ? 'none' : names.slice(0, 500) });
  return identity;
}

function checkChain(what: string, certificate: X509Certificate, { caPem, now }: PeerCertificatePolicy): void {
  const authorityWhat = "the cluster's CA (ca.pem)";
  const authorities = parseCertificatesPem(authorityWhat, caPem);
  for (const authority of authorities) {
    // The authority must be signed by itself. This also finds a damaged file. Otherwise the peer's
    // certificate would look like a stranger's.
    if (!authority.ca || !isIssuedBy(authority, authority)) {
      throw new PkiError({
        code: 'CHAIN',
        what: authorityWhat,
        reason: 'a damaged certificate or one without CA:TRUE',
      });
    }
  }
  const issuer = authorities.find((authority) => isIssuedBy(certificate, authority));
  if (issuer === undefined) {
    throw new PkiError({ code: 'CHAIN', what, reason: `a certificate issued by "${oneLine(certificate.issuer)}"` });
  }
  checkValidity({ what: authorityWhat, authority: true }, issuer, now);
  checkValidity({ what, authority: false }, certificate, now);
}

function checkValidity(of: { what: string; authority: boolean }, certificate: X509Certificate, now: Date): void {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  // Any comparison with an unreadable date is false. So with `!`, such a date is refused.
  if (!(now >= notBefore)) throw new PkiError({ code: 'NOT_YET_VALID', what: of.what, notBefore, now });
  if (!(now <= notAfter)) throw new PkiError({ code: 'EXPIRED', ...of, notAfter, now });
}

function checkUsage(what: string, certificate: X509Certificate): void {
  if (certificate.ca) throw new PkiError({ code: 'USAGE', what, reason: 'CA:TRUE' });
  const usages: readonly string[] = certificate.keyUsage ?? [];
  for (const [usage, name] of [
    ['1.3.6.1.5.5.7.3.1', 'server'],
    ['1.3.6.1.5.5.7.3.2', 'client'],
  ] as const) {
    if (!usages.includes(usage)) throw new PkiError({ code: 'USAGE', what, reason: `no ${name} authentication` });
  }
}
