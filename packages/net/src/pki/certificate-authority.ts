/**
 * Makes the two certificate authorities, and their certificates. Both sign only leaf certificates.
 *
 * The cluster's authority is kept offline. A cosigner's certificate has the cosigner's name in one
 * URI, and works for both ends of a connection.
 *
 * The authority for nodes serves the gRPC connections between nodes and the signer. The signer shows
 * a server certificate, and the node a client certificate. The operators of the nodes may have this
 * authority, because cosigners never accept its certificates from each other.
 */

import { X509Certificate } from 'node:crypto';
import {
  type AuthorityLifetime,
  type CertificateWithKey,
  type LeafLifetime,
  loadAuthority,
  makeAuthority,
  makeLeaf,
} from './certificate-making.js';
import { encodeIdentityUri, encodeName } from './cosigner-identity.js';
import { CLIENT_AUTH, type NodeCertificateRole, SERVER_AUTH } from './one-certificate.js';
import { badArgument } from './problems.js';
import { commonNameOf, parseSubjectAltName, SUBJECT_ALT_NAMES_MAX, type SubjectAltName } from './subject-alt-name.js';

export interface CosignerCertificateOptions extends LeafLifetime {
  readonly authority: CertificateWithKey;
  readonly cluster: string;
  readonly cosigner: string;
}

/** The beginning of the common name of every cluster authority. */
const CLUSTER_AUTHORITY_PREFIX = 'Quorumsign CA ';

/**
 * Makes a new authority for a cluster.
 *
 * @throws Problem `ARGUMENT`
 */
export async function createClusterAuthority(
  options: AuthorityLifetime & { readonly cluster: string },
): Promise<CertificateWithKey> {
  return await makeAuthority(`CN=${CLUSTER_AUTHORITY_PREFIX}${encodeName('cluster name', options.cluster)}`, options);
}

/**
 * Issues a certificate for one cosigner, with a new key.
 *
 * @throws Problem `ARGUMENT`; `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`, `KEY_MISMATCH`, `CHAIN` or
 *   `EXPIRED` for the authority
 */
export async function issueCosignerCertificate(options: CosignerCertificateOptions): Promise<CertificateWithKey> {
  const { authority, cluster, cosigner, now, days } = options;
  const uri = encodeIdentityUri({ cluster, cosigner });
  const signing = await loadAuthority(authority, now);
  return await makeLeaf(signing, {
    subject: `CN=${encodeName('cosigner name', cosigner)}`,
    usages: [SERVER_AUTH, CLIENT_AUTH],
    altNames: [{ type: 'url', value: uri }],
    now,
    days,
  });
}

export interface NodeAuthorityOptions extends AuthorityLifetime {
  /** Goes into the subject: 1 to 40 printable characters. Default "nodes". */
  readonly name?: string;
}

export interface NodeCertificateOptions extends LeafLifetime {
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
}

const AUTHORITY_NAME = /^[\x21-\x7e](?:[\x20-\x7e]{0,38}[\x21-\x7e])?$/;
/** The upper bound of RFC 5280 (ub-common-name). */
const COMMON_NAME_CHARACTERS_MAX = 64;
const KINDS = { DNS: 'dns', IP: 'ip', URI: 'url' } as const;

/**
 * Makes a new authority for nodes.
 *
 * @throws Problem `ARGUMENT`
 */
export async function createNodeAuthority(options: NodeAuthorityOptions): Promise<CertificateWithKey> {
  const { name = 'nodes' } = options;
  if (!AUTHORITY_NAME.test(name))
    throw badArgument('CA name', '1 to 40 printable characters', JSON.stringify(name.slice(0, 80)));
  return await makeAuthority([{ CN: [`Quorumsign node CA ${name}`] }], options);
}

/**
 * Issues a certificate for one side of a connection between node and signer, with a new key.
 *
 * @throws Problem `ARGUMENT`; `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`, `KEY_MISMATCH`, `CHAIN` or
 *   `EXPIRED` for the authority
 */
export async function issueNodeCertificate(options: NodeCertificateOptions): Promise<CertificateWithKey> {
  const { authority, role, now, days } = options;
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
    throw badArgument('subject alternative names', expected, texts.length);
  }
  const names = texts.map(parseSubjectAltName);
  const cosigner = names.find(({ kind, value }) => kind === 'URI' && /^quorumsign:/i.test(value));
  if (cosigner === undefined) return names;
  const expected = 'names of nodes and hosts; quorumsign:// names a cosigner, whose certificates the cluster makes';
  throw badArgument('subject alternative name', expected, cosigner.value);
}

/** With one authority for both, the operators of the nodes' authority could act as a cosigner. */
function refuseClusterAuthority(der: Buffer): void {
  const found = commonNameOf(new X509Certificate(der)) ?? '';
  if (!found.startsWith(CLUSTER_AUTHORITY_PREFIX)) return;
  throw badArgument('CA', 'a CA made with certs node-ca', `the cluster's own (${found})`);
}
