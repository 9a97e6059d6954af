/** Checks the key shares of a home without its passphrase, for `config check` and `doctor`. */

import { join } from 'node:path';
import { type Frost, loadFrost } from '@quorumsign/frost';
import { nextKeyId } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome } from '../context.js';
import { COPY_THE_FILE, readKeyFile } from '../files/private-file.js';
import { malformed } from '../files/problems.js';
import { homePaths } from '../home-paths.js';
import { sharesWithoutBackup } from '../keystore/encrypt-shares.js';
import { assertKnownEncryption } from '../keystore/home-key.js';
import { chainFileName, findShare, readShare } from '../keystore/share-files.js';
import { checkHomeKey } from '../migrate/home-key.js';
import type { CurrentEpoch } from '../shares-in-use/current-epoch.js';
import { checkBackupKeys } from '../shares-in-use/home-shares.js';
import { checkChainName, checkImported, readFittingPart } from '../shares-in-use/listed-chains.js';
import { identifierIn } from '../shares-in-use/load-shares.js';
import { readNextKey } from '../shares-in-use/next-keys.js';

/** @throws Problem `HOME`, `key`, FrostError */
export async function checkChain(current: CurrentEpoch, config: Config, chainId: string, home: string): Promise<void> {
  const { directory } = current;
  await checkChainName(directory, chainId);
  if (current.epoch.name === '') await checkImported(home, chainId);
  const frost = await loadFrost();
  const { group } = await readFittingPart(current, chainId, frost);
  await checkShare({ directory, chainId, identifier: identifierIn(current, config), group }, frost);
  if (await readNextKey(directory, chainId)) await checkChain(current, config, nextKeyId(chainId), home);
}

const AGE_HEADER =
  /^age-encryption\.org\/v1\n(-> [!-~]+( [!-~]+)*\n([A-Za-z0-9+/]{64}\n)*[A-Za-z0-9+/]{0,63}\n)+--- [A-Za-z0-9+/]{43}\n/;
/** Nonce of the payload, and the tag of its last chunk. */
const PAYLOAD_BYTES_MIN = 16 + 16;

/**
 * Checks a share file. A share in the clear is checked fully, against the public part and its
 * holder, as {@link readShare} does. Of an encrypted share, only its presence, its file mode and its
 * format are checked (age, C2SP). A wrong passphrase, a wrong holder and damage inside are found only
 * when the cosigner starts.
 *
 * @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_MALFORMED`,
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
  throw malformed(file, `this is not a share that age encrypted, or only a part of one; ${COPY_THE_FILE}`);
}

/** @returns a warning. @throws as `checkHomeKey`, for the shares of the chains in quorumsign.yaml */
export async function checkListedHomeKey(
  { home, config }: ConfiguredHome,
  current: CurrentEpoch | undefined,
): Promise<string | undefined> {
  const paths = homePaths(home);
  const directory = current?.directory ?? paths.shares;
  const listed = config.chains.map(({ chainId }) => join(directory, `${chainFileName(chainId)}.age`));
  return await checkHomeKey(paths.shares, (file) => listed.includes(file));
}

/** @returns how many shares are not encrypted to exactly `keys.backup` yet. @throws as `checkBackupKeys` */
export async function countSharesWithoutBackup({ home, config }: ConfiguredHome): Promise<number> {
  const { shares } = homePaths(home);
  await checkBackupKeys(shares, config);
  return (await sharesWithoutBackup(shares, config.keys.backup)).length;
}
