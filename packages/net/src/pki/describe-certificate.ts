/**
 * What `certs show` prints about a certificate. This code describes the certificate but does not
 * check it. For the checks, see {@link checkPeerCertificate} and {@link checkNodeCertificate}.
 */

import type { X509Certificate } from 'node:crypto';
import { isProblem } from '@quorumsign/base';
import { loadX509 } from './certificate-making.js';
import type { CosignerIdentity } from './cosigner-identity.js';
import { keyKindOf } from './node-pem.js';
import { isSelfSigned, usagesOf } from './one-certificate.js';
import { readIdentity } from './peer-certificate.js';
import { notCertificates } from './problems.js';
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
}

export function describeParsedCertificate(certificate: X509Certificate): CertificateDescription {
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
  };
}

function identityOf(certificate: X509Certificate): CosignerIdentity | undefined {
  try {
    return readIdentity('certificate', certificate);
  } catch (error) {
    if (isProblem(error, 'certificate')) return undefined;
    throw error;
  }
}

// Details of a certificate that need an ASN.1 library: signature algorithm, key usage bits, path
// length, critical extensions and name constraints.
//
// `certs show` prints them. The library is loaded only then.

export interface CertificateDetails {
  /**
   * For example `ECDSA with SHA-256` or `RSA with SHA-1`. The object identifier if the library has
   * no name for the algorithm.
   */
  readonly signatureAlgorithm: string;
  /** For example `digitalSignature`; undefined if the certificate does not restrict its usages. */
  readonly keyUsages: readonly string[] | undefined;
  /**
   * How many authorities may be between this one and a leaf; undefined if this is not restricted.
   */
  readonly pathLength: number | undefined;
  /** Object identifiers of all critical extensions. */
  readonly criticalExtensions: readonly string[];
  /** Whether the authority restricts names. The restrictions themselves are not read. */
  readonly nameConstraints: boolean;
}

/** @throws Problem `NODE_CERTIFICATE_MALFORMED` if an extension does not decode */
export type CertificateReader = (what: string, certificate: X509Certificate) => CertificateDetails;

const KEY_USAGES = [
  'digitalSignature',
  'nonRepudiation',
  'keyEncipherment',
  'dataEncipherment',
  'keyAgreement',
  'keyCertSign',
  'cRLSign',
  'encipherOnly',
  'decipherOnly',
] as const;
const NAME_CONSTRAINTS = '2.5.29.30';
/** Hashes in signatures that Go, and OpenSSL at its usual level, accept. */
const STRONG = /with SHA-(?:256|384|512)$|^Ed25519$/;
/**
 * Critical extensions that OpenSSL knows (`X509_supported_extension`): key usage 15, names 17, basic
 * constraints 19, name constraints 30, CRL points 31, policies 32, policy mappings 33, policy
 * constraints 36, extended key usage 37, any policy 54.
 */
const KNOWN_CRITICAL = [15, 17, 19, 30, 31, 32, 33, 36, 37, 54].map((last) => `2.5.29.${last}`);

/** Whether Go and OpenSSL accept the signature algorithm of a certificate. */
export function isStrongSignature({ signatureAlgorithm }: CertificateDetails): boolean {
  return STRONG.test(signatureAlgorithm);
}

/** Critical extensions that OpenSSL does not know. It refuses a certificate that has one. */
export function unknownCritical({ criticalExtensions }: CertificateDetails): string[] {
  return criticalExtensions.filter((oid) => !KNOWN_CRITICAL.includes(oid));
}

/** Loads the library. The returned reader is synchronous, so a check does not have to wait. */
export async function loadCertificateReader(): Promise<CertificateReader> {
  const x509 = await loadX509();
  return (what, certificate) => {
    try {
      const parsed = new x509.X509Certificate(certificate.raw);
      const usages = parsed.getExtension(x509.KeyUsagesExtension)?.usages;
      const extensions = Array.from(parsed.extensions, ({ type, critical }) => ({ type, critical }));
      return {
        signatureAlgorithm: algorithmName(parsed.signatureAlgorithm),
        keyUsages: usages === undefined ? undefined : KEY_USAGES.filter((_, bit) => (usages & (1 << bit)) !== 0),
        pathLength: parsed.getExtension(x509.BasicConstraintsExtension)?.pathLength,
        criticalExtensions: extensions.filter(({ critical }) => critical).map(({ type }) => type),
        nameConstraints: extensions.some(({ type }) => type === NAME_CONSTRAINTS),
      };
    } catch (cause) {
      throw notCertificates(what, 'extensions that do not decode', cause);
    }
  };
}

/** The library's name for an algorithm, followed by the hash if there is one. */
function algorithmName(algorithm: object): string {
  const name = nameOf(algorithm)
    .replace(/^RSASSA-PKCS1-v1_5$/, 'RSA')
    .replace(/^EdDSA$/, 'Ed25519');
  const hash = 'hash' in algorithm ? nameOf(algorithm.hash) : '';
  return hash === '' ? name : `${name} with ${hash}`;
}

function nameOf(value: unknown): string {
  return typeof value === 'object' && value !== null && 'name' in value ? String(value.name) : '';
}
