/**
 * Checks who the peer is. Both ends of a connection between cosigners do this after the TLS
 * handshake.
 *
 * TLS has already proved that the peer holds the certificate's key. This check proves the rest: the
 * cluster's authority issued the certificate, it is for a cosigner of this cluster, the name is one
 * of those expected, and it is valid now. The check repeats on purpose what TLS checks of the
 * chain. The identity of a peer must not depend on the options of a library two layers below.
 */

import type { X509Certificate } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { type CosignerIdentity, parseIdentityUri } from './cosigner-identity.js';
import { CLIENT_AUTH, isIssuedBy, oneLine, SERVER_AUTH } from './one-certificate.js';
import { parseCertificatesPem } from './pem.js';
import { expired, notOfClusterCa, notYetValid, quoted } from './problems.js';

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
 * @throws Problem `CERTIFICATE_MALFORMED`, `CHAIN`, `EXPIRED`, `NOT_YET_VALID`, `USAGE`, `SAN`,
 *   `CLUSTER`, `NAME_UNKNOWN`
 */
export function checkPeerCertificate(certificate: X509Certificate, policy: PeerCertificatePolicy): string {
  const what = policy.what ?? 'peer certificate';
  checkChain(what, certificate, policy);
  checkUsage(what, certificate);
  const { cluster, cosigner } = readIdentity(what, certificate);
  if (cluster !== policy.cluster) {
    throw new Problem('CLUSTER', `it is of cluster "${cluster}", not of "${policy.cluster}"`, { place: what });
  }
  if (!policy.allowedNames.includes(cosigner)) {
    const { allowedNames } = policy;
    const expected = allowedNames.length === 0 ? 'but no cosigner is allowed here' : `not ${quoted(allowedNames)}`;
    throw new Problem('NAME_UNKNOWN', `it names "${cosigner}", ${expected}`, { place: what });
  }
  return cosigner;
}

/**
 * Reads the only identity in a certificate, and checks nothing else. Ignores names of other kinds
 * (DNS, IP).
 *
 * @throws Problem `SAN`
 */
export function readIdentity(what: string, certificate: X509Certificate): CosignerIdentity {
  const names = certificate.subjectAltName ?? '';
  // Node puts a name in quotes if it contains one of Node's separators. No identity needs that, and
  // removing the quotes is not worth the risk.
  const uris = names.split(', ').filter((name) => name.startsWith('URI:'));
  const identity = names.includes('"') || uris.length !== 1 ? undefined : parseIdentityUri((uris[0] ?? '').slice(4));
  if (identity === undefined)
    throw new Problem(
      'SAN',
      `expected exactly one URI quorumsign://CLUSTER/NAME among the subject alternative names, found ${names === '' ? 'none' : names.slice(0, 500)}`,
      { place: what },
    );
  return identity;
}

function checkChain(what: string, certificate: X509Certificate, { caPem, now }: PeerCertificatePolicy): void {
  const authorityWhat = "the cluster's CA (ca.pem)";
  const authorities = parseCertificatesPem(authorityWhat, caPem);
  for (const authority of authorities) {
    // The authority must be signed by itself. This also finds a damaged file. Otherwise the peer's
    // certificate would look like a stranger's.
    if (!authority.ca || !isIssuedBy(authority, authority)) {
      throw notOfClusterCa(authorityWhat, 'a damaged certificate or one without CA:TRUE');
    }
  }
  const issuer = authorities.find((authority) => isIssuedBy(certificate, authority));
  if (issuer === undefined) throw notOfClusterCa(what, `a certificate issued by "${oneLine(certificate.issuer)}"`);
  checkValidity({ what: authorityWhat, authority: true }, issuer, now);
  checkValidity({ what, authority: false }, certificate, now);
}

function checkValidity(of: { what: string; authority: boolean }, certificate: X509Certificate, now: Date): void {
  const notBefore = new Date(certificate.validFrom);
  const notAfter = new Date(certificate.validTo);
  // Any comparison with an unreadable date is false. So with `!`, such a date is refused.
  if (!(now >= notBefore)) throw notYetValid('NOT_YET_VALID', of.what, notBefore, now);
  if (!(now <= notAfter)) throw expired(of, notAfter, now);
}

function checkUsage(what: string, certificate: X509Certificate): void {
  const unfit = (found: string): Problem =>
    new Problem('CERTIFICATE_USAGE', `this is not a cosigner's certificate: it has ${found}`, { place: what });
  const usages: readonly string[] = certificate.keyUsage ?? [];
  if (certificate.ca) throw unfit('CA:TRUE');
  if (!usages.includes(SERVER_AUTH)) throw unfit('no server authentication');
  if (!usages.includes(CLIENT_AUTH)) throw unfit('no client authentication');
}
