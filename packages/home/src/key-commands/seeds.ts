/**
 * The sealed seed of a key: to which signers it lets the key go, and how a home gets one later. The cosigner
 * may be running.
 */

import { join } from 'node:path';
import { refusedUnchanged, usageError } from '@quorumsign/base';
import { chainOfKeyId, equalBytes } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/permissions.js';
import { readSavedFile, replacePrivateFile, writePrivateFile } from '../files/private-file.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { addressOf } from '../keystore/ed25519.js';
import { keyOfSealedSeed } from '../keystore/sealed-seed.js';
import {
  type FoundSeed,
  findSealedSeed,
  keepSealedSeed,
  parseSealedSeed,
  renderSealedSeed,
  seedFileName,
} from '../keystore/seed-files.js';
import type { StateForm } from '../other-signers/render-state.js';
import { importValidatorKey } from '../other-signers/validator-key.js';
import { assertNotRetired } from '../retired.js';

/** `unknown`: only the whole key can tell. */
export type WaysOut = Readonly<Record<StateForm, 'yes' | 'no' | 'unknown'>>;

export function waysOut({ kind }: FoundSeed): WaysOut {
  if (kind === 'good') return { cometbft: 'yes', horcrux: 'yes', tmkms: 'yes' };
  return { cometbft: 'no', horcrux: 'yes', tmkms: 'unknown' };
}

/** Why a home has no usable sealed seed, and how it gets one. */
export function noSeedText({ kind }: FoundSeed, chainId: string, address: string): string {
  const file = `shares/${seedFileName(address)}`;
  if (kind === 'newer') return `${file} was written by a newer release. Use that release`;
  const problem = kind === 'damaged' ? `${file} is damaged or cannot be read` : `This home has no seed of ${chainId}`;
  return `${problem}. If you have the key file, run quorumsign keys add-seed --key FILE. If another cosigner or a backup has ${file}, give that with --sealed`;
}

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

/** @throws Problem `REFUSED`, `RETIRED`, `USAGE`, `key` */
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
