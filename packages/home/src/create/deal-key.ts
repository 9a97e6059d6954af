/**
 * Splits a key, packs the part of each holder, and puts that part into a home. The key is from the
 * operator's file, or new. `cluster apply` sends a part to its machine between the last two steps.
 *
 * A new key begins with a seed, as those of CometBFT do. Other signers expect the scalar of a seed.
 * A scalar that is only random fits half of the time, and `keys export` could not give it back.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { type Frost, type GroupPublic, loadFrost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import { writePrivateFile } from '../files/private-file.js';
import { addressOf } from '../keystore/ed25519.js';
import type { LockOptions } from '../keystore/home-key.js';
import { sealSeed } from '../keystore/sealed-seed.js';
import { keepSealedSeed } from '../keystore/seed-files.js';
import { chainFileName, renderGroup, renderShare } from '../keystore/share-files.js';
import { importValidatorKey } from '../other-signers/validator-key.js';

const SEED_BYTES = 32;

export interface DealtKey extends ReturnType<Frost['deal']> {
  readonly address: string;
  /** Every holder keeps it with its share. Undefined: the key has no seed. */
  readonly sealedSeed?: Uint8Array | undefined;
}

export interface DealtShares extends Pick<DealtKey, 'group' | 'shares' | 'sealedSeed'> {
  /** A chain id, or the id of its next key. */
  readonly keyId: string;
}

/** What one holder gets of a key. The two files and the sealed seed are in base64. */
export interface PackedShare {
  readonly keyId: string;
  readonly address: string;
  readonly dealing: string;
  readonly publicPart: string;
  readonly share: string;
  readonly isEncrypted: boolean;
  readonly sealedSeed?: string | undefined;
}

export interface KeyPlan {
  /** The file with the key; undefined: a new one is made. */
  readonly keyFile: string | undefined;
  readonly threshold: number;
  readonly identifiers: readonly number[];
  readonly epoch: number;
}

/**
 * The caller destroys the shares.
 *
 * @throws Problem `key`, `USAGE` if the file has the public key of another one
 */
export async function dealKey(
  context: Pick<HomeContext, 'randomBytes'>,
  { keyFile, ...plan }: KeyPlan,
): Promise<DealtKey> {
  const frost = await loadFrost();
  const random = (length: number): Uint8Array => context.randomBytes(length);
  const imported = keyFile === undefined ? undefined : await importValidatorKey(keyFile);
  const { secret, sealedSeed } =
    imported === undefined
      ? newKey(frost, random)
      : { secret: frost.secretFromHalf(imported.half), sealedSeed: imported.sealedSeed };
  imported?.half.fill(0);
  const dealt = frost.deal({ ...plan, secret, random });
  secret.fill(0);
  const address = addressOf(dealt.group.groupKey);
  if (imported?.address !== undefined && imported.address !== address)
    throw usageError(
      `--key: the private key belongs to address ${address}, but the file has the public key of ${imported.address}; is it damaged? Nothing was written`,
    );
  return { ...dealt, address, sealedSeed };
}

function newKey(frost: Frost, random: (length: number) => Uint8Array): { secret: Uint8Array; sealedSeed: Uint8Array } {
  const seed = random(SEED_BYTES);
  const key = { secret: frost.secretFromSeed(seed), sealedSeed: sealSeed(seed) };
  seed.fill(0);
  return key;
}

/** The address of the key in a file. A trial split finds a damaged file too. @throws as `dealKey` */
export async function addressOfKeyFile(context: Pick<HomeContext, 'randomBytes'>, keyFile: string): Promise<string> {
  const trial = await dealKey(context, { keyFile, threshold: 1, identifiers: [1], epoch: 1 });
  destroyShares([trial]);
  return trial.address;
}

export function destroyShares(keys: readonly Pick<DealtKey, 'shares'>[]): void {
  for (const share of keys.flatMap(({ shares }) => shares)) share.destroy();
}

/** Tells apart two splits of one key, whose shares do not fit together. */
export function dealingOf({ commitments }: GroupPublic): string {
  return createHash('sha256').update(Buffer.concat(commitments)).digest('hex');
}

export async function packShares(
  keys: readonly DealtShares[],
  identifier: number,
  lock: LockOptions,
): Promise<PackedShare[]> {
  const base64 = (content: Uint8Array | string): string => Buffer.from(content).toString('base64');
  const packed: PackedShare[] = [];
  for (const { keyId, group, shares, sealedSeed } of keys) {
    const own = shares.find((share) => share.identifier === identifier);
    if (own === undefined) throw new Error(`expected a dealt share ${identifier}`);
    const { content, isEncrypted } = await renderShare({ ...lock, chainId: keyId }, group, own);
    packed.push({
      keyId,
      address: addressOf(group.groupKey),
      dealing: dealingOf(group),
      publicPart: base64(renderGroup(keyId, group)),
      share: base64(content),
      isEncrypted,
      sealedSeed: sealedSeed && base64(sealedSeed),
    });
  }
  return packed;
}

/**
 * @param place - `shares` of a home, and the directory of the epoch in it
 * @throws Problem `KEY_FILE_EXISTS`
 */
export async function placeShares(
  { shares, directory = shares }: { readonly shares: string; readonly directory?: string },
  packed: readonly PackedShare[],
  write: (file: string, content: Uint8Array) => Promise<void> = writePrivateFile,
): Promise<void> {
  for (const { keyId, publicPart, share, isEncrypted, address, sealedSeed = '' } of packed) {
    await keepSealedSeed(shares, address, [Buffer.from(sealedSeed, 'base64')]);
    const stem = join(directory, chainFileName(keyId));
    await write(`${stem}.json`, Buffer.from(publicPart, 'base64'));
    // The share comes last: a chain counts as soon as its share is there.
    await write(`${stem}.${isEncrypted ? 'age' : 'share'}`, Buffer.from(share, 'base64'));
  }
}
