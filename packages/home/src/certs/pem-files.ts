/** Reads and writes the files of certificates and their keys. */

import { X509Certificate } from 'node:crypto';
import { lstat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { isMissing, Problem } from '@quorumsign/base';
import { type CertificateWithKey, NODE_PEM_BYTES_MAX, readNodeCertificates } from '@quorumsign/net/pki';
import { keepOutOfGit } from '../files/git-ignore.js';
import { writePrivateFile } from '../files/private-file.js';
import { badFile } from '../files/problems.js';
import { fileProblem, readFileAsIs } from '../files/text-file.js';
import { type OfflinePassphrase, readOfflineKey } from '../keystore/offline-key.js';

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

/** @throws Problem `FILE`, `NODE_CERTIFICATE_MALFORMED` */
export async function readChain(file: string): Promise<X509Certificate[]> {
  return readNodeCertificates(file, await readPemText(file));
}

/** The key comes first. A certificate alone would look like an authority whose key is on another machine. */
export async function writeCertificate(files: CertificateFiles, made: CertificateWithKey): Promise<void> {
  await keepOutOfGit(dirname(files.key), [basename(files.key)]);
  await writePrivateFile(files.key, made.keyPem);
  await writePrivateFile(files.certificate, made.certificatePem);
}

export function factsOf({ certificatePem }: CertificateWithKey): CertificateFacts {
  const { fingerprint256: fingerprint, validTo } = new X509Certificate(certificatePem);
  return { fingerprint, notAfter: new Date(validTo).toISOString() };
}

/**
 * Checks that nothing will be overwritten. This happens before anything is made, so that a refusal
 * leaves no incomplete files.
 *
 * @throws Problem `WOULD_OVERWRITE` for the first path that exists, `FILE` if a folder cannot be
 *   read
 */
export async function assertFree(paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const found = await lstat(path).then(
      () => true,
      (error: unknown) => {
        if (isMissing(error)) return false;
        throw badFile(path, fileProblem(error), error);
      },
    );
    if (found) throw new Problem('WOULD_OVERWRITE', `${path} exists`);
  }
}

/**
 * Reads the authority of a cluster, as `cluster create` wrote it, or sealed. If its key is on another machine,
 * the error says what to do.
 *
 * @param elsewhere - what to do if the key is not here, in words
 * @throws Problem `AUTHORITY_KEY_MISSING`, `FILE`, `key` if others can read the key, or it stays sealed
 */
export async function readClusterAuthority(
  folder: string,
  elsewhere: string,
  passphrase: OfflinePassphrase | undefined,
): Promise<CertificateWithKey> {
  const key = join(resolve(folder), AUTHORITY_FILES.key);
  const isThere = await lstat(key).then(
    () => true,
    (error: unknown) => !isMissing(error),
  );
  if (!isThere)
    throw new Problem('AUTHORITY_KEY_MISSING', `the key of the cluster's CA is not at ${key}; ${elsewhere}`);
  const keyPem = (await readOfflineKey(key, passphrase)).toString('latin1');
  return { certificatePem: await readPemText(join(resolve(folder), AUTHORITY_FILES.certificate)), keyPem };
}
