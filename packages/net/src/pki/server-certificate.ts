/**
 * Predicts whether a node would accept this signer's certificate. The node is a Tendermint 0.35
 * node that dials over gRPC.
 *
 * Such a node uses Go's crypto/x509 and its `root-ca-file`, for which OpenSSL stands in here. The
 * host in its `laddr` must be one of the subject alternative names. The common name is never used.
 */

import type { X509Certificate } from 'node:crypto';
import { PkiError } from './errors.js';
import { assertAccepted, type Judged, type OpenSslVerdict } from './openssl-verdict.js';
import { canonicalIp, commonNameOf, formatSubjectAltName, readSubjectAltNames } from './subject-alt-name.js';

/**
 * @param host - what the node dials, without the port: a name, or an address with or without brackets
 * @throws PkiError any code of {@link assertAccepted}, and `NODE_SAN_MISSING`, `NODE_HOST`
 */
export function checkServerCertificate(verdict: OpenSslVerdict, host: string, judged: Judged): void {
  const { what } = judged;
  const certificate = assertAccepted(verdict, 'signer', judged);
  const found = readSubjectAltNames(certificate).map(formatSubjectAltName);
  if (found.length === 0) throw new PkiError({ code: 'NODE_SAN_MISSING', what, commonName: commonNameOf(certificate) });
  if (!namesHost(certificate, host)) throw new PkiError({ code: 'NODE_HOST', what, host, found });
}

/** As in Go, `*` stands only for a whole label, and a dot at the end of the host does not count. */
function namesHost(certificate: X509Certificate, host: string): boolean {
  const ip = canonicalIp(host.replace(/^\[(.*)\]$/, '$1'));
  if (ip !== undefined) return certificate.checkIP(ip) !== undefined;
  return certificate.checkHost(host.replace(/\.$/, ''), { subject: 'never', partialWildcards: false }) !== undefined;
}
