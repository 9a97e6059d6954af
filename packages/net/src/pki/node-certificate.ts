/**
 * Checks the certificates of both ends of a connection between a node and this signer. OpenSSL must
 * have accepted each. A node's must also have an allowed name, and the signer's the name that is dialled.
 */

import type { X509Certificate } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { assertAccepted, type Judged, type OpenSslVerdict } from './openssl-verdict.js';
import { badArgument, noAltName, quoted } from './problems.js';
import {
  canonicalIp,
  commonNameOf,
  formatSubjectAltName,
  parseSubjectAltName,
  readSubjectAltNames,
} from './subject-alt-name.js';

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
 * @throws Problem `certificate` any code of {@link assertAccepted}, and `NODE_SAN_MISSING`, `NODE_NOT_ALLOWED`;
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
      throw noAltName(what, commonNameOf(certificate));
    }
    if (allowed !== undefined && !subjectAltNames.some((name) => allowed.subjectAltNames.has(name))) {
      const expected = [...allowed.subjectAltNames, ...allowed.fingerprints];
      throw new Problem(
        'NODE_NOT_ALLOWED',
        `it is not on the allow-list (${expected.join(', ')}): it has ${quoted(subjectAltNames)} with fingerprint ${fingerprint}`,
        { place: what },
      );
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
        throw badArgument('fingerprint', expected, JSON.stringify(text));
      }),
    ),
  };
}

function normalizeFingerprint(text: string): string {
  return text.replaceAll(':', '').toLowerCase();
}

/**
 * Predicts whether a node of Tendermint 0.35 that dials over gRPC accepts this signer's certificate.
 * It uses Go's crypto/x509 and its `root-ca-file`, for which OpenSSL stands in here. The host in its
 * `laddr` must be one of the subject alternative names. The common name is never used.
 *
 * @param host - what the node dials, without the port: a name, or an address with or without brackets
 * @throws Problem `certificate` any code of {@link assertAccepted}, and `NODE_SAN_MISSING`, `NODE_HOST`
 */
export function checkServerCertificate(verdict: OpenSslVerdict, host: string, judged: Judged): void {
  const { what } = judged;
  const certificate = assertAccepted(verdict, 'signer', judged);
  const found = readSubjectAltNames(certificate).map(formatSubjectAltName);
  if (found.length === 0) throw noAltName(what, commonNameOf(certificate));
  if (!namesHost(certificate, host))
    throw new Problem('NODE_HOST', `the node dials ${host}, but the certificate is for ${quoted(found)}`, {
      place: what,
    });
}

/** As in Go, `*` stands only for a whole label, and a dot at the end of the host does not count. */
function namesHost(certificate: X509Certificate, host: string): boolean {
  const ip = canonicalIp(host.replace(/^\[(.*)\]$/, '$1'));
  if (ip !== undefined) return certificate.checkIP(ip) !== undefined;
  return certificate.checkHost(host.replace(/\.$/, ''), { subject: 'never', partialWildcards: false }) !== undefined;
}
