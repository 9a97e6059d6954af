/**
 * What `certs show` prints about a certificate. This code describes the certificate but does not
 * check it. For the checks, see {@link checkPeerCertificate} and {@link checkNodeCertificate}.
 */

import type { KeyObject, X509Certificate } from 'node:crypto';
import { keyFits } from './certificate-key.js';
import type { CosignerIdentity } from './cosigner-identity.js';
import { PkiError } from './errors.js';
import { keyKindOf } from './node-key.js';
import { isSelfSigned, usagesOf } from './one-certificate.js';
import { readIdentity } from './peer-certificate.js';
import { parseCertificatePem, parsePrivateKeyPem } from './pem.js';
import { commonNameOf, showSubjectAltNames } from './subject-alt-name.js';

export interface CertificateDescription {
  /** In OpenSSL's spelling, on one line. */
  readonly subject: string;
  readonly issuer: string;
  /** Upper-case hex. */
  readonly serialNumber: string;
  /** The common name of the subject. Nothing checks it. */
  readonly commonName: string | undefined;
  /** For example `URI:quorumsign://my-cluster/alpha`, `IP:10.0.1.9`; empty if there are none. */
  readonly subjectAltNames: readonly string[];
  /** Undefined if there is not exactly one identity URI. */
  readonly identity: CosignerIdentity | undefined;
  readonly authority: boolean;
  /** Signed by its own key. */
  readonly selfSigned: boolean;
  /** Extended key usages in words; empty if they are not restricted. */
  readonly usages: readonly string[];
  /** For example `EC P-256`, `RSA 2048`. */
  readonly keyKind: string;
  readonly notBefore: Date;
  readonly notAfter: Date;
  /** SHA-256 of the DER, upper-case hex with colons. */
  readonly fingerprint: string;
  /** Whether the private key belongs to the certificate; undefined if no key was given. */
  readonly keyFits: boolean | undefined;
}

/**
 * Describes one of the cluster's own certificates. Reads it strictly.
 *
 * @param keyPem - the private key to compare
 * @throws PkiError `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`
 */
export function describeCertificate(certificatePem: string, keyPem?: string): CertificateDescription {
  const certificate = parseCertificatePem('certificate', certificatePem);
  return describeParsedCertificate(
    certificate,
    keyPem === undefined ? undefined : parsePrivateKeyPem('private key', keyPem),
  );
}

/**
 * Describes any certificate. If a private key is given, also checks whether it belongs to the
 * certificate.
 */
export function describeParsedCertificate(certificate: X509Certificate, key?: KeyObject): CertificateDescription {
  return {
    subject: certificate.subject?.replaceAll('\n', ', ') ?? '',
    issuer: certificate.issuer?.replaceAll('\n', ', ') ?? '',
    serialNumber: certificate.serialNumber,
    commonName: commonNameOf(certificate),
    subjectAltNames: showSubjectAltNames(certificate),
    identity: identityOf(certificate),
    authority: certificate.ca,
    selfSigned: isSelfSigned(certificate),
    usages: usagesOf(certificate),
    keyKind: keyKindOf(certificate.publicKey),
    notBefore: new Date(certificate.validFrom),
    notAfter: new Date(certificate.validTo),
    fingerprint: certificate.fingerprint256,
    keyFits: key === undefined ? undefined : keyFits(certificate, key),
  };
}

function identityOf(certificate: X509Certificate): CosignerIdentity | undefined {
  try {
    return readIdentity('certificate', certificate);
  } catch (error) {
    if (error instanceof PkiError) return undefined;
    throw error;
  }
}
