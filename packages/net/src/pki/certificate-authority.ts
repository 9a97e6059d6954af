/**
 * Makes the cluster's certificate authority and the cosigners' certificates.
 *
 * The authority may sign only leaf certificates (path length 0). Keep it offline. A cosigner's
 * certificate has the cosigner's name in one URI, and works for both ends of a connection.
 */

import {
  assertRange,
  type CertificateWithKey,
  CLIENT_AUTH,
  loadAuthority,
  makeAuthority,
  makeLeaf,
  SERVER_AUTH,
} from './certificate-making.js';
import { encodeIdentityUri, encodeName } from './cosigner-identity.js';

export interface AuthorityOptions {
  readonly cluster: string;
  readonly now: Date;
  /** Default 10, from 1 to 30. After this time every cosigner needs new files. */
  readonly years?: number;
}

export interface CosignerCertificateOptions {
  readonly authority: CertificateWithKey;
  readonly cluster: string;
  readonly cosigner: string;
  readonly now: Date;
  /** Default 730, from 1 to 3650. The certificate never outlives its authority. */
  readonly days?: number;
}

/** The beginning of the common name of every cluster authority. */
export const CLUSTER_AUTHORITY_PREFIX = 'Quorumsign CA ';
const DAYS_DEFAULT = 730;

/**
 * Makes a new authority for a cluster.
 *
 * @throws PkiError `ARGUMENT`
 */
export async function createClusterAuthority(options: AuthorityOptions): Promise<CertificateWithKey> {
  const { cluster, now, years = 10 } = options;
  assertRange('years', years, 30);
  return await makeAuthority(`CN=${CLUSTER_AUTHORITY_PREFIX}${encodeName('cluster name', cluster)}`, now, years);
}

/**
 * Issues a certificate for one cosigner, with a new key.
 *
 * @throws PkiError `ARGUMENT`; `CERTIFICATE_MALFORMED`, `KEY_MALFORMED`, `KEY_MISMATCH`, `CHAIN` or
 *   `EXPIRED` for the authority
 */
export async function issueCosignerCertificate(options: CosignerCertificateOptions): Promise<CertificateWithKey> {
  const { authority, cluster, cosigner, now, days = DAYS_DEFAULT } = options;
  assertRange('days', days, 3650);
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
