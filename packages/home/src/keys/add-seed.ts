/** Gives a home the sealed seed of a key that was split without it. The cosigner may be running. */

import { join } from 'node:path';
import { refusedUnchanged, usageError } from '@quorumsign/base';
import { chainOfKeyId, equalBytes } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/assert-not-root.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { readSavedFile, replacePrivateFile, writePrivateFile } from '../keystore/private-file.js';
import { keyOfSealedSeed } from '../keystore/sealed-seed.js';
import {
  findSealedSeed,
  keepSealedSeed,
  parseSealedSeed,
  renderSealedSeed,
  seedFileName,
} from '../keystore/seed-files.js';
import { addressOf, importValidatorKey } from '../keystore/validator-key.js';
import { assertNotRetired } from '../retired.js';
import { noSeedText } from './ways-out.js';

export interface AddedSeed {
  readonly address: string;
  readonly chainIds: readonly string[];
  /** False: the home had it already. */
  readonly isNew: boolean;
}

/** One of the two files. */
export interface SeedSource {
  readonly key?: string | undefined;
  readonly sealed?: string | undefined;
}

/** The file of a sealed seed, for another machine. It needs no home. @throws as {@link addSeed} */
export async function sealedSeedText(source: SeedSource): Promise<string> {
  return renderSealedSeed(await sealedSeedOf(source));
}

/** Writes that file. @returns the key's address. @throws as {@link addSeed} */
export async function writeSealedSeed(out: string, source: SeedSource): Promise<string> {
  const sealed = await sealedSeedOf(source);
  await writePrivateFile(out, renderSealedSeed(sealed));
  return addressOf(keyOfSealedSeed(sealed));
}

async function sealedSeedOf({ key, sealed }: SeedSource): Promise<Uint8Array> {
  if (key !== undefined && sealed === undefined) return await sealKeyFile(key);
  if (sealed === undefined || key !== undefined) throw usageError('Give either --key FILE or --sealed FILE');
  return parseSealedSeed(sealed, await readSavedFile(sealed, false, 'check the path'));
}

async function sealKeyFile(keyFile: string): Promise<Uint8Array> {
  const { half, sealedSeed } = await importValidatorKey(keyFile);
  half.fill(0);
  if (sealedSeed !== undefined) return sealedSeed;
  throw refusedUnchanged(
    `${keyFile} has an expanded key, and no seed. Give the priv_validator_key.json of this validator`,
  );
}

/** @throws Problem `REFUSED`, `RETIRED`, `USAGE`; KeystoreError */
export async function addSeed(home: string, source: SeedSource): Promise<AddedSeed> {
  const sealed = await sealedSeedOf(source);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  const { shares } = homePaths(home);
  const address = addressOf(keyOfSealedSeed(sealed));
  const own = (await listDiskShares(shares)).filter((share) => share.address === address);
  const chainIds = [...new Set(own.map(({ chainId }) => chainOfKeyId(chainId)))];
  if (chainIds.length === 0)
    throw refusedUnchanged(
      `This is the key of ${address}, and this home has no share of it. Compare that address with quorumsign keys show. A node with a remote signer has a dummy key in its key file`,
    );
  // A seed has one sealed form. Any other was signed by somebody who had only the scalar, and does not open.
  const before = (await findSealedSeed(shares, address)).sealed;
  const isOther = before !== undefined && !equalBytes(before, sealed);
  if (isOther) await replacePrivateFile(join(shares, seedFileName(address)), renderSealedSeed(sealed));
  const isNew = isOther || (await keepSealedSeed(shares, address, [sealed]));
  const found = await findSealedSeed(shares, address);
  if (found.kind !== 'good') throw refusedUnchanged(noSeedText(found, chainIds.join(', '), address));
  return { address, chainIds, isNew };
}
