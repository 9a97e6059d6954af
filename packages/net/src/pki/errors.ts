/**
 * The possible problems with a certificate, a key or their files. Every failure here is
 * a `PkiError`. Its `code` is stable, because operators search for it. Its message says what was
 * expected, what was found, and what to do. It never contains key material.
 */

import { describeNodeError, type NodePkiErrorDetail } from './node-errors.js';

/**
 * The codes, and the fields of each. `what` names the examined thing in the operator's words (a
 * path, "peer certificate").
 */
export type PkiErrorDetail =
  /** A caller's argument is out of bounds: a name or a lifetime. */
  | { readonly code: 'ARGUMENT'; readonly what: string; readonly expected: string; readonly found: string }
  /** Not one whole PEM/DER certificate. */
  | { readonly code: 'CERTIFICATE_MALFORMED'; readonly what: string; readonly reason: string }
  /** Not one whole PKCS #8 private key on P-256. */
  | { readonly code: 'KEY_MALFORMED'; readonly what: string; readonly reason: string }
  /** The private key belongs to another certificate. */
  | { readonly code: 'KEY_MISMATCH'; readonly what: string }
  /**
   * The cluster's authority did not sign the certificate, or `ca.pem` has a certificate that is no
   * authority.
   */
  | { readonly code: 'CHAIN'; readonly what: string; readonly reason: string }
  /** The validity period is over. */
  | {
      readonly code: 'EXPIRED';
      readonly what: string;
      readonly notAfter: Date;
      readonly now: Date;
      /** True if an authority has expired. A renewed cosigner certificate does not help then. */
      readonly authority?: boolean;
    }
  /** The validity period has not begun. Usually a clock is wrong. */
  | { readonly code: 'NOT_YET_VALID'; readonly what: string; readonly notBefore: Date; readonly now: Date }
  /** A certificate made for something else (an authority, a web server). */
  | { readonly code: 'USAGE'; readonly what: string; readonly reason: string }
  /**
   * Not exactly one URI of the form `quorumsign://CLUSTER/NAME` among the subject alternative
   * names.
   */
  | { readonly code: 'SAN'; readonly what: string; readonly found: string }
  /** The certificate belongs to a cosigner of another cluster. */
  | { readonly code: 'CLUSTER'; readonly what: string; readonly expected: string; readonly found: string }
  /** The certificate belongs to a cosigner of this cluster that is not allowed here. */
  | {
      readonly code: 'NAME_UNKNOWN';
      readonly what: string;
      readonly expected: readonly string[];
      readonly found: string;
    }
  /** Others may read the private key's file. */
  | { readonly code: 'KEY_PERMISSIONS'; readonly what: string; readonly mode: number }
  /** A file could not be read; `cause` says why. */
  | { readonly code: 'FILE'; readonly what: string; readonly reason: string }
  /** Errors between a node and this signer. Their codes begin with `NODE_`. */
  | NodePkiErrorDetail;

export type PkiErrorCode = PkiErrorDetail['code'];

/** A problem with a certificate; see {@link PkiErrorDetail} for the codes. */
export class PkiError extends Error {
  override readonly name = 'PkiError';
  readonly detail: PkiErrorDetail;

  constructor(detail: PkiErrorDetail, options?: ErrorOptions) {
    super(`${detail.code}: ${describe(detail)}`, options);
    this.detail = detail;
  }

  get code(): PkiErrorCode {
    return this.detail.code;
  }
}

function describe(detail: PkiErrorDetail): string {
  const { what } = detail;
  switch (detail.code) {
    case 'ARGUMENT':
      return `${what}: expected ${detail.expected}, found ${detail.found}`;
    case 'CERTIFICATE_MALFORMED':
      return `${what}: expected one whole X.509 certificate, found ${detail.reason}; copy the file again or issue a new one`;
    case 'KEY_MALFORMED':
      return `${what}: expected one whole PKCS #8 private key on P-256, found ${detail.reason}; copy the file again or issue a new certificate and key`;
    case 'KEY_MISMATCH':
      return `${what}: this private key does not belong to the certificate beside it; copy certificate and key together`;
    case 'CHAIN':
      return `${what}: this is ${detail.reason}, not a certificate from the cluster's CA; issue it with the CA whose certificate is in ca.pem`;
    case 'EXPIRED':
      return `${what}: it expired at ${detail.notAfter.toISOString()}, and the time is ${detail.now.toISOString()}; ${detail.authority === true ? 'nothing that it issued is accepted any more; make a new CA' : 'renew it: quorumsign certs renew'}, or check the clock`;
    case 'NOT_YET_VALID':
      return `${what}: it is not valid before ${detail.notBefore.toISOString()}, and the time is ${detail.now.toISOString()}; check the clocks`;
    case 'USAGE':
      return `${what}: this is not a cosigner's certificate: it has ${detail.reason}; issue one with quorumsign certs renew`;
    case 'SAN':
      return `${what}: expected exactly one URI quorumsign://CLUSTER/NAME among the subject alternative names, found ${detail.found}; issue one with quorumsign certs renew`;
    case 'CLUSTER':
      return `${what}: it is of cluster "${detail.found}", not of "${detail.expected}"; check that the address and the tls files are of one cluster`;
    case 'NAME_UNKNOWN':
      return `${what}: it names "${detail.found}", ${detail.expected.length === 0 ? 'but no cosigner is allowed here' : `not ${detail.expected.map((name) => `"${name}"`).join(' or ')}`}; check the cosigners' list and addresses, and that each home has its own tls files`;
    case 'KEY_PERMISSIONS':
      return `${what}: its mode is ${detail.mode.toString(8).padStart(4, '0')}, so others may read the key; run: chmod 600 ${what}`;
    case 'FILE':
      return `${what}: it cannot be read (${detail.reason}); check the path and its owner`;
    default:
      return describeNodeError(detail);
  }
}
