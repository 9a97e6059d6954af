/**
 * Checks a share without its passphrase.
 *
 * An encrypted share is not opened. Only its presence, its file mode and its format are checked
 * (age, C2SP). A wrong passphrase, a wrong holder and damage
 * inside are found only when the cosigner starts.
 */

import type { Frost } from '@quorumsign/frost';
import { KeystoreError } from './errors.js';
import { assertKnownEncryption } from './home-key.js';
import { COPY_THE_FILE, readKeyFile } from './private-file.js';
import { findShare, readShare } from './share-files.js';

const AGE_HEADER =
  /^age-encryption\.org\/v1\n(-> [!-~]+( [!-~]+)*\n([A-Za-z0-9+/]{64}\n)*[A-Za-z0-9+/]{0,63}\n)+--- [A-Za-z0-9+/]{43}\n/;
/** Nonce of the payload, and the tag of its last chunk. */
const PAYLOAD_BYTES_MIN = 16 + 16;

/**
 * Checks a share file. A share in the clear is checked fully, against the public part and its
 * holder, as {@link readShare} does. An encrypted share is checked only from outside.
 *
 * @throws KeystoreError `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_MALFORMED`,
 *   `KEY_FILE_MISMATCH`, `KEY_FILE_UNUSABLE`
 */
export async function checkShare(
  options: Omit<Parameters<typeof readShare>[0], 'homeKey' | 'passphrase' | 'workFactor'>,
  frost: Pick<Frost, 'importShare' | 'checkShare'>,
): Promise<void> {
  const { encrypted, file } = await findShare(options.directory, options.chainId);
  if (!encrypted) {
    const share = await readShare(options, frost);
    share.destroy();
    return;
  }
  const bytes = await readKeyFile(file, true);
  assertKnownEncryption(file, bytes);
  const content = bytes.toString('latin1');
  const header = AGE_HEADER.exec(content)?.[0];
  if (header !== undefined && content.length >= header.length + PAYLOAD_BYTES_MIN) return;
  const problem = `this is not a share that age encrypted, or only a part of one; ${COPY_THE_FILE}`;
  throw new KeystoreError({ code: 'KEY_FILE_MALFORMED', file, problem });
}
