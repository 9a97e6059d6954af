/**
 * Gives an encrypted home of release 3d3ecd5 its `shares/home.key`, and says so in `config check`.
 *
 * The migration is one new file, which appears whole or not at all. No share is rewritten. So a kill
 * at any moment leaves a home that opens, and the operator's backups stay good.
 */

import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { isProblem, Problem } from '@quorumsign/base';
import type { KeyShareSet } from '@quorumsign/core';
import { listDiskShares } from '../keystore/disk-shares.js';
import { readEncryptedShares } from '../keystore/encrypt-shares.js';
import { hasHomeKey, hasPassphrase } from '../keystore/home-key.js';
import type { HomeShares } from '../shares-in-use/home-shares.js';

const NO_CHANGES = 'Member changes and refreshes are refused';

export interface MigrateOptions {
  /** The `shares` folder of the home. */
  readonly directory: string;
  readonly passphrase: string | undefined;
  /** The shares that were opened, and the files of the running cosigner. */
  readonly shares: { readonly shareSets: readonly KeyShareSet[]; readonly files: HomeShares };
  readonly logger: { info(message: string): void; warn(message: string): void };
}

/** A home that cannot be migrated still signs, so a failure is only logged. */
export async function migrateHome({ directory, passphrase, shares, logger }: MigrateOptions): Promise<void> {
  if (passphrase === undefined || shares.files.homeKey() !== undefined) return;
  try {
    const missing = await findMissingHomeKey(directory);
    if (missing?.kind === 'lost') logger.warn(`${lostText(directory, missing.files)}. ${NO_CHANGES} until then`);
    // A mistyped passphrase must never lock the key.
    if (missing?.kind !== 'never-had' || !(await hasOpenedEncrypted(directory, shares.shareSets))) return;
    await shares.files.createKey(passphrase);
    logger.info(
      `This home has got ${keyFile(directory)}, which has the same passphrase. Include it in your backups: future key shares are encrypted to it`,
    );
  } catch (error) {
    if (!isProblem(error, 'key')) throw error;
    logger.warn(`${unwritableText(directory)}. ${error.message}`);
  }
}

/**
 * What a start would do about the key of the home.
 *
 * @param isNeeded - whether a start fails if it cannot open this share file
 * @returns a warning; undefined if the home has its key, or needs none
 * @throws Problem `HOME` if a start would fail; Problem `key`
 */
export async function checkHomeKey(
  directory: string,
  isNeeded: (file: string) => boolean,
): Promise<string | undefined> {
  const missing = await findMissingHomeKey(directory);
  if (missing === undefined) return undefined;
  if (missing.kind === 'lost') {
    const problem = lostText(directory, missing.files);
    if (missing.files.some(isNeeded)) throw new Problem('HOME', problem);
    return `${problem}. ${NO_CHANGES} until then`;
  }
  return await access(directory, constants.W_OK).then(
    () =>
      `This home has no ${keyFile(directory)} yet, which member changes and refreshes need. The next start makes it`,
    () => unwritableText(directory),
  );
}

async function hasOpenedEncrypted(directory: string, shareSets: readonly KeyShareSet[]): Promise<boolean> {
  return (await listDiskShares(directory)).some(
    ({ encrypted, epoch, chainId }) =>
      encrypted &&
      shareSets.some((set) => set.epoch.name === epoch.name && set.chains.some((each) => each.chainId === chainId)),
  );
}

function keyFile(directory: string): string {
  return join(directory, 'home.key');
}

function lostText(directory: string, files: readonly string[]): string {
  return `${keyFile(directory)} is missing, and the passphrase alone does not open ${files.join(', ')}. Copy home.key from a backup of this home`;
}

function unwritableText(directory: string): string {
  return `${keyFile(directory)} is missing and cannot be written. The cosigner signs without it. ${NO_CHANGES} until you make ${directory} writable and restart the cosigner`;
}

type MissingHomeKey =
  /** Every encrypted share has the passphrase itself. The home can get a new key. */
  | { readonly kind: 'never-had' }
  /** These shares need the key that is gone. A new one would take the place of its backup. */
  | { readonly kind: 'lost'; readonly files: readonly string[] };

/**
 * Homes with encrypted shares and no key of their own. Release 3d3ecd5 wrote such homes: each
 * share has the passphrase itself. A running cosigner does not keep the passphrase, so without the
 * key it cannot store the shares of a new epoch.
 *
 * No share is opened.
 *
 * @param directory - the `shares` folder of a home
 * @returns undefined if the home has its key, or no encrypted share
 * @throws Problem `key`
 */
async function findMissingHomeKey(directory: string): Promise<MissingHomeKey | undefined> {
  if (await hasHomeKey(directory)) return undefined;
  const shares = await readEncryptedShares(directory, listDiskShares);
  if (shares.length === 0) return undefined;
  const files = shares.filter(({ content }) => !hasPassphrase(content)).map(({ file }) => file);
  return files.length === 0 ? { kind: 'never-had' } : { kind: 'lost', files };
}
