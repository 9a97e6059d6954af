/** Reads and writes the files of certificates and their keys. */

import { X509Certificate } from 'node:crypto';
import { type CertificateWithKey, NODE_PEM_BYTES_MAX, readNodeCertificates } from '@quorumsign/net/pki';
import { writePrivateFile } from '../keystore/private-file.js';
import { readFileAsIs } from '../text-file.js';

/** File names in an authority's folder. The `ca/` of a cluster has the same ones. */
export const AUTHORITY_FILES = { certificate: 'ca.pem', key: 'ca-key.pem' } as const;

export interface CertificateFacts {
  readonly fingerprint: string;
  /** ISO 8601. */
  readonly notAfter: string;
}

/** Paths. */
export interface CertificateFiles {
  readonly certificate: string;
  readonly key: string;
}

/** As it is, because a node may read the same file. @throws Problem `FILE` */
export async function readPemText(file: string): Promise<string> {
  return String(await readFileAsIs(file, NODE_PEM_BYTES_MAX));
}

/** @throws Problem `FILE`; PkiError `NODE_CERTIFICATE_MALFORMED` */
export async function readChain(file: string): Promise<X509Certificate[]> {
  return readNodeCertificates(file, await readPemText(file));
}

/** The key comes first. A certificate alone would look like an authority whose key is on another machine. */
export async function writeCertificate(files: CertificateFiles, made: CertificateWithKey): Promise<void> {
  await writePrivateFile(files.key, made.keyPem);
  await writePrivateFile(files.certificate, made.certificatePem);
}

export function factsOf({ certificatePem }: CertificateWithKey): CertificateFacts {
  const { fingerprint256: fingerprint, validTo } = new X509Certificate(certificatePem);
  return { fingerprint, notAfter: new Date(validTo).toISOString() };
}
