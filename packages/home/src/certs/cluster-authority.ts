/**
 * Reads the authority of a cluster, as `cluster create` wrote it, or sealed. If its key is on another machine,
 * the error says what to do.
 */

import { lstat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import type { CertificateWithKey } from '@quorumsign/net/pki';
import { type OfflinePassphrase, readOfflineKey } from '../keystore/offline-key.js';
import { AUTHORITY_FILES, readPemText } from './pem-files.js';

/**
 * @param elsewhere - what to do if the key is not here, in words
 * @throws Problem `AUTHORITY_KEY_MISSING`, `FILE`; KeystoreError if others can read the key, or it stays sealed
 */
export async function readClusterAuthority(
  folder: string,
  elsewhere: string,
  passphrase: OfflinePassphrase | undefined,
): Promise<CertificateWithKey> {
  const key = join(resolve(folder), AUTHORITY_FILES.key);
  const isThere = await lstat(key).then(
    () => true,
    (error: unknown) => !(error instanceof Error && 'code' in error && error.code === 'ENOENT'),
  );
  if (!isThere) throw new Problem({ code: 'AUTHORITY_KEY_MISSING', path: key, elsewhere });
  const keyPem = (await readOfflineKey(key, passphrase)).toString('latin1');
  return { certificatePem: await readPemText(join(resolve(folder), AUTHORITY_FILES.certificate)), keyPem };
}
