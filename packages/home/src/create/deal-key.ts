/**
 * The key that is split: one from the operator's file, or a new one.
 *
 * A new key begins with a seed, as those of CometBFT do. Other signers expect the scalar of a seed.
 * A scalar that is only random fits half of the time, and `keys export` could not give it back.
 */

import { usageError } from '@quorumsign/base';
import type { Frost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import { sealSeed } from '../keystore/sealed-seed.js';
import { addressOf, importValidatorKey } from '../keystore/validator-key.js';

const SEED_BYTES = 32;

export interface DealtKey extends ReturnType<Frost['deal']> {
  readonly address: string;
  /** Every holder keeps it with its share. Undefined: the key has no seed. */
  readonly sealedSeed?: Uint8Array | undefined;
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
 * @throws KeystoreError; Problem `USAGE` if the file has the public key of another one
 */
export async function dealKey(
  { keyFile, ...plan }: KeyPlan,
  frost: Frost,
  context: Pick<HomeContext, 'randomBytes'>,
): Promise<DealtKey> {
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
