/** The authority for connections between nodes and this signer, and the certificates of both sides. */

import { X509Certificate } from 'node:crypto';
import { join, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import {
  type CertificateWithKey,
  createNodeAuthority,
  issueNodeCertificate,
  NODE_PEM_BYTES_MAX,
  type NodeCertificateRole,
} from '@quorumsign/net/pki';
import type { HomeContext } from '../context.js';
import { readSavedFile } from '../files/private-file.js';
import { readTextFile } from '../files/text-file.js';
import {
  AUTHORITY_FILES,
  assertFree,
  type CertificateFacts,
  type CertificateFiles,
  factsOf,
  writeCertificate,
} from './pem-files.js';

const FILE_NAME = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

export interface NodeCaRequest {
  readonly out: string;
  readonly name: string | undefined;
  readonly years: number | undefined;
}

/** @throws Problem `WOULD_OVERWRITE`, `FILE`, `key`, `certificate` */
export async function createNodeCa(
  context: Pick<HomeContext, 'now'>,
  request: NodeCaRequest,
): Promise<CertificateFiles & CertificateFacts & { readonly subject: string }> {
  const { name, years } = request;
  const out = resolve(request.out);
  const certificate = join(out, AUTHORITY_FILES.certificate);
  const key = join(out, AUTHORITY_FILES.key);
  await assertFree([certificate, key]);
  const authority = await createNodeAuthority({
    now: context.now(),
    ...(name === undefined ? {} : { name }),
    ...(years === undefined ? {} : { years }),
  });
  await writeCertificate({ certificate, key }, authority);
  return { certificate, key, subject: new X509Certificate(authority.certificatePem).subject, ...factsOf(authority) };
}

export interface IssueRequest {
  readonly role: NodeCertificateRole;
  /** The folder of the authority. */
  readonly ca: string;
  readonly out: string;
  /** Subject alternative names. */
  readonly san: readonly string[];
  /** Also the name of the files. Undefined: they are named after the role. */
  readonly name: string | undefined;
  readonly days: number | undefined;
}

/**
 * @returns `authority` is the path of the authority's certificate
 * @throws Problem `USAGE`, `WOULD_OVERWRITE`, `FILE`, `key`, `certificate`
 */
export async function issueForNodes(
  context: Pick<HomeContext, 'now'>,
  { role, ca, out, san, name, days }: IssueRequest,
): Promise<CertificateFiles & CertificateFacts & { readonly authority: string }> {
  const base = name ?? role;
  if (!FILE_NAME.test(base))
    throw usageError(
      `--name: expected a file name of letters, digits, dots, dashes and underscores, found ${JSON.stringify(base)}`,
    );
  const certificate = join(resolve(out), `${base}.pem`);
  const key = join(resolve(out), `${base}-key.pem`);
  await assertFree([certificate, key]);
  const made = await issueNodeCertificate({
    authority: await readAuthority(ca),
    role,
    subjectAltNames: san,
    now: context.now(),
    ...(name === undefined ? {} : { name }),
    ...(days === undefined ? {} : { days }),
  });
  await writeCertificate({ certificate, key }, made);
  const authority = join(resolve(ca), AUTHORITY_FILES.certificate);
  return { certificate, key, authority, ...factsOf(made) };
}

async function readAuthority(folder: string): Promise<CertificateWithKey> {
  const remedy = 'check --ca; `quorumsign certs node-ca` makes a CA';
  const keyPem = (await readSavedFile(join(folder, AUTHORITY_FILES.key), true, remedy)).toString('latin1');
  const certificatePem = await readTextFile(join(folder, AUTHORITY_FILES.certificate), NODE_PEM_BYTES_MAX);
  return { certificatePem, keyPem };
}
