/** Checks, without a passphrase, what the key shares of a home are encrypted to. */

import { join } from 'node:path';
import type { ConfiguredHome } from '../context.js';
import { homePaths } from '../home-paths.js';
import { sharesWithoutBackup } from '../keystore/encrypt-shares.js';
import { chainFileName } from '../keystore/share-files.js';
import { checkHomeKey } from '../migrate/home-key.js';
import type { CurrentEpoch } from '../shares/current-epoch.js';
import { checkBackupKeys } from '../shares/home-shares.js';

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
