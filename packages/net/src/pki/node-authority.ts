/**
 * Makes the authority for nodes, and the certificates for gRPC connections between nodes and the
 * signer. The signer shows a server certificate, and the node a client certificate.
 *
 * This authority is not the cluster's. The operators of the nodes may have it, because cosigners
 * never accept its certificates from each other.
 */

import { X509Certificate } from 'node:crypto';
import { CLUSTER_AUTHORITY_PREFIX } from './certificate-authority.js';
import {
  assertRange,
  type CertificateWithKey,
  CLIENT_AUTH,
  loadAuthority,
  makeAuthority,
  makeLeaf,
  SERVER_AUTH,
} from './certificate-making.js';
import { PkiError } from './errors.js';
import type { NodeCertificateRole } from './node-errors.js';
import { commonNameOf, parseSubjectAltName, SUBJECT_ALT_NAMES_MAX, type SubjectAltName } from './subject-alt-name.js';

export interface NodeAuthorityOptions {
  /** Goes into the subject: 1 to 40 printable characters. Default "nodes". */
  readonly name?: string;
  readonly now: Date;
  /** Default 10, from 1 to 30. After this time nodes and signers need new files. */
  readonly years?: number;
}

export interface NodeCertificateOptions {
  readonly authority: CertificateWithKey;
  /** `signer`: for the signer's server; `node`: for a node that dials. */
  readonly role: NodeCertificateRole;
  /**
   * `DNS:…`, `IP:…`, `URI:…`, or a bare host name or address. At least one. For a signer, give
   * every host that a node dials.
   */
  readonly subjectAltNames: readonly string[];
  /**
   * Common name, only for people to read. Default: the first subject alternative name. It is cut to
   * 64 characters.
   */
  readonly name?: string;
  readonly now: Date;
  /** Default 730, from 1 to 3650. The certificate never outlives its authority. */
  readonly days?: number;
}

const AUTHORITY_NAME = /^[\x21-\x7e](?:[\x20-\x7e]{0,38}[\x21-\x7e])?$/;
const DAYS_DEFAULT = 730;
/** The upper bound of RFC 5280 (ub-common-name). */
const COMMON_NAME_CHARACTERS_MAX = 64;
const KINDS = { DNS: 'dns', IP: 'ip', URI: 'url' } as const;

/**
 * Makes a new authority for nodes.
 *
 * @throws PkiError `ARGUMENT`
 */
export async function createNodeAuthority(options: NodeAuthorityOptions): Promise<CertificateWithKey> {
  const { name = 'nodes', now, years = 10 } = options;
  assertRange('years', years, 30);
  if (!AUTHORITY_NAME.test(name)) {
    const found = JSON.stringify(name.slice(0, 80));
    throw new PkiError({ code: 'ARGUMENT', what: 'CA name', expected: '1 to 40 printable characters', found });
  }
  return await makeAuthority([{ CN: [`Quorumsign node CA ${name}`] }], now, years);
}

/**
 * Issues a certificate for one side of a connection between node and signer, with a new key.
 *
 * @throws PkiError `ARGUMENT`; `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`, `KEY_MISMATCH`, `CHAIN` or
 *   `EXPIRED` for the authority
 */
export async function issueNodeCertificate(options: NodeCertificateOptions): Promise<CertificateWithKey> {
  const { authority, role, now, days = DAYS_DEFAULT } = options;
  assertRange('days', days, 3650);
  const names = parseNames(options.subjectAltNames);
  const commonName = options.name ?? names[0]?.value ?? '';
  const signing = await loadAuthority(authority, now);
  refuseClusterAuthority(signing.der);
  return await makeLeaf(signing, {
    subject: [{ CN: [commonName.slice(0, COMMON_NAME_CHARACTERS_MAX)] }],
    usages: [role === 'signer' ? SERVER_AUTH : CLIENT_AUTH],
    altNames: names.map(({ kind, value }) => ({ type: KINDS[kind], value })),
    now,
    days,
  });
}

function parseNames(texts: readonly string[]): SubjectAltName[] {
  if (texts.length < 1 || texts.length > SUBJECT_ALT_NAMES_MAX) {
    const expected = `1 to ${SUBJECT_ALT_NAMES_MAX}: what the node dials, or what the node is called`;
    throw new PkiError({ code: 'ARGUMENT', what: 'subject alternative names', expected, found: String(texts.length) });
  }
  const names = texts.map(parseSubjectAltName);
  const cosigner = names.find(({ kind, value }) => kind === 'URI' && /^quorumsign:/i.test(value));
  if (cosigner === undefined) return names;
  const expected = 'names of nodes and hosts; quorumsign:// names a cosigner, whose certificates the cluster makes';
  throw new PkiError({ code: 'ARGUMENT', what: 'subject alternative name', expected, found: cosigner.value });
}

/** With one authority for both, the operators of the nodes' authority could act as a cosigner. */
function refuseClusterAuthority(der: Buffer): void {
  const found = commonNameOf(new X509Certificate(der)) ?? '';
  if (!found.startsWith(CLUSTER_AUTHORITY_PREFIX)) return;
  const expected = 'a CA made with certs node-ca';
  throw new PkiError({ code: 'ARGUMENT', what: 'CA', expected, found: `the cluster's own (${found})` });
}
