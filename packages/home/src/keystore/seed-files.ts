/**
 * `shares/sealed-seed-ADDRESS.json`: one file for each key that has a seed, whatever its epoch and
 * its chain ids are.
 *
 * The name has the form of a chain's public part, so backups and restores carry the file. It is longer than
 * any chain id, so no chain can have it.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FORMATS, isMissing, isProblem } from '@quorumsign/base';
import { z } from 'zod';
import { base64Bytes, fields, parseVersioned } from '../files/json.js';
import { readFolder, removePrivate, replacePrivateFile } from '../files/private-file.js';
import { malformed } from '../files/problems.js';
import { listDiskShares } from './disk-shares.js';
import { addressOf } from './ed25519.js';
import { isSealedSeedOf, keyOfSealedSeed, SEALED_SEED_BYTES } from './sealed-seed.js';

const VERSION = FORMATS.sealedSeed.version;
const schema = fields({ version: z.literal(VERSION, `expected ${VERSION}`), sealed: base64Bytes(SEALED_SEED_BYTES) });

export type FoundSeed =
  | { readonly kind: 'good'; readonly sealed: Uint8Array }
  | { readonly kind: 'missing' | 'damaged' | 'newer'; readonly sealed?: undefined };

export function seedFileName(address: string): string {
  return `sealed-seed-${address}.json`;
}

export function renderSealedSeed(sealed: Uint8Array): string {
  return `${JSON.stringify({ version: VERSION, sealed: Buffer.from(sealed).toString('base64') })}\n`;
}

/** @param file - for messages. @returns a sealed seed that its key has signed. @throws Problem `key`, `NEWER_RELEASE` */
export function parseSealedSeed(file: string, content: Uint8Array): Uint8Array {
  const { sealed } = parseVersioned('sealedSeed', file, content, schema);
  if (isSealedSeedOf(sealed, keyOfSealedSeed(sealed))) return sealed;
  throw malformed(file, 'this sealed seed is damaged; copy it again');
}

/**
 * Never throws, because no signature depends on this file.
 *
 * @param directory - the `shares` folder of a home
 */
export async function findSealedSeed(directory: string, address: string): Promise<FoundSeed> {
  const file = join(directory, seedFileName(address));
  try {
    const sealed = parseSealedSeed(file, await readFile(file));
    return addressOf(keyOfSealedSeed(sealed)) === address ? { kind: 'good', sealed } : { kind: 'damaged' };
  } catch (error) {
    if (isProblem(error, 'NEWER_RELEASE')) return { kind: 'newer' };
    return { kind: isMissing(error) ? 'missing' : 'damaged' };
  }
}

/** The good ones, by address. @throws Problem `key` */
export async function readSealedSeeds(directory: string): Promise<Map<string, Uint8Array>> {
  const seeds = new Map<string, Uint8Array>();
  for (const name of await readFolder(directory)) {
    const [address = ''] = /[0-9A-F]{40}/.exec(name) ?? [];
    const found = name === seedFileName(address) ? await findSealedSeed(directory, address) : undefined;
    if (found?.kind === 'good') seeds.set(address, found.sealed);
  }
  return seeds;
}

/**
 * Stores the first offer that the key has signed. Only a damaged file is ever replaced.
 *
 * @returns whether a file was written
 * @throws Problem `KEY_FILE_UNUSABLE`
 */
export async function keepSealedSeed(
  directory: string,
  address: string,
  offers: readonly (Uint8Array | undefined)[],
): Promise<boolean> {
  const named = offers
    .filter((each) => each !== undefined)
    .filter((each) => addressOf(keyOfSealedSeed(each)) === address);
  if (named.length === 0 || ['good', 'newer'].includes((await findSealedSeed(directory, address)).kind)) return false;
  const sealed = named.find((each) => isSealedSeedOf(each, keyOfSealedSeed(each)));
  if (sealed === undefined) return false;
  await replacePrivateFile(join(directory, seedFileName(address)), renderSealedSeed(sealed));
  return true;
}

/**
 * Removes the sealed seeds of those of these keys of which the home has no share left. A share
 * whose key is not known may be of any of them.
 *
 * @throws Problem `key`
 */
export async function removeSpentSeeds(directory: string, addresses: readonly string[]): Promise<void> {
  const names = new Set(await readFolder(directory));
  const present = addresses.filter((address) => names.has(seedFileName(address)));
  if (present.length === 0) return;
  const held = new Set((await listDiskShares(directory)).map(({ address }) => address));
  if (held.has(undefined)) return;
  await removePrivate(present.flatMap((address) => (held.has(address) ? [] : join(directory, seedFileName(address)))));
}
