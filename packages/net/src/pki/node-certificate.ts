/**
 * Checks a node's certificate, for a signer that asks for one (mutual TLS). OpenSSL must have accepted
 * it, and it must have a name and be an allowed one.
 */

import { PkiError } from './errors.js';
import { assertAccepted, type Judged, type OpenSslVerdict } from './openssl-verdict.js';
import { commonNameOf, formatSubjectAltName, parseSubjectAltName, readSubjectAltNames } from './subject-alt-name.js';

/**
 * The nodes that are served, out of all that have a certificate of the authority. It is enough to
 * be in one of the two lists.
 */
export interface AllowedNodes {
  /**
   * `DNS:sentry-0`, `IP:10.0.1.9`, `URI:…`: one of the certificate's names must be in this list.
   */
  readonly subjectAltNames?: readonly string[];
  /** SHA-256 of the certificate's DER in hex. Colons and case are ignored. */
  readonly fingerprints?: readonly string[];
}

/** A node that may be served. */
export interface NodeIdentity {
  /** Names in their only spelling, with their kind. Empty only if the fingerprint is allowed. */
  readonly subjectAltNames: readonly string[];
  /** SHA-256 of the DER, upper-case hex with colons. */
  readonly fingerprint: string;
}

/**
 * @param allowedNodes - undefined: every node with a certificate of the authority is allowed. Two
 *   empty lists allow no node
 * @throws PkiError any code of {@link assertAccepted}, and `NODE_SAN_MISSING`, `NODE_NOT_ALLOWED`;
 *   `ARGUMENT` if an allow-list cannot be read
 */
export function checkNodeCertificate(
  verdict: OpenSslVerdict,
  allowedNodes: AllowedNodes | undefined,
  judged: Judged,
): NodeIdentity {
  const { what } = judged;
  const certificate = assertAccepted(verdict, 'node', judged);
  const subjectAltNames = readSubjectAltNames(certificate).map(formatSubjectAltName);
  const fingerprint = certificate.fingerprint256;
  const allowed = allowedNodes === undefined ? undefined : readAllowed(allowedNodes);
  // A fingerprint belongs to exactly one certificate. So the certificate then needs no name.
  if (allowed?.fingerprints.has(normalizeFingerprint(fingerprint)) !== true) {
    if (subjectAltNames.length === 0) {
      throw new PkiError({ code: 'NODE_SAN_MISSING', what, commonName: commonNameOf(certificate) });
    }
    if (allowed !== undefined && !subjectAltNames.some((name) => allowed.subjectAltNames.has(name))) {
      const expected = [...allowed.subjectAltNames, ...allowed.fingerprints];
      throw new PkiError({ code: 'NODE_NOT_ALLOWED', what, found: subjectAltNames, fingerprint, expected });
    }
  }
  return { subjectAltNames, fingerprint };
}

/** @returns 64 lower-case hex digits, or undefined for anything else */
export function parseFingerprint(text: string): string | undefined {
  const digits = normalizeFingerprint(text);
  return /^[0-9a-f]{64}$/.test(digits) ? digits : undefined;
}

function readAllowed({ subjectAltNames = [], fingerprints = [] }: AllowedNodes) {
  return {
    subjectAltNames: new Set(subjectAltNames.map((name) => formatSubjectAltName(parseSubjectAltName(name)))),
    fingerprints: new Set(
      fingerprints.map((text) => {
        const fingerprint = parseFingerprint(text);
        if (fingerprint !== undefined) return fingerprint;
        const expected = 'SHA-256 in 64 hexadecimal digits, as certs show prints it';
        throw new PkiError({ code: 'ARGUMENT', what: 'fingerprint', expected, found: JSON.stringify(text) });
      }),
    ),
  };
}

function normalizeFingerprint(text: string): string {
  return text.replaceAll(':', '').toLowerCase();
}
