/**
 * Details of a certificate that need an ASN.1 library: signature algorithm, key usage bits, path
 * length, critical extensions and name constraints.
 *
 * `certs show` prints them. The library is loaded only then.
 */

import type { X509Certificate } from 'node:crypto';
import { loadX509 } from './certificate-making.js';
import { PkiError } from './errors.js';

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

/** @throws PkiError `NODE_CERTIFICATE_MALFORMED` if an extension does not decode */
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
      const found = 'extensions that do not decode';
      throw new PkiError({ code: 'NODE_CERTIFICATE_MALFORMED', what, found }, { cause });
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
