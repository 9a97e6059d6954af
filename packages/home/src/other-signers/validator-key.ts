/**
 * Reads the key of a validator, for a move to threshold signing: CometBFT's own file
 * (`privval/file.go`, `FilePVKey`), or a softsign key of tmkms
 * (`src/keyring/ed25519/signing_key.rs`). In a file of CometBFT, the address and the public key are
 * computed again from the private key, and must agree.
 */

import { Problem } from '@quorumsign/base';
import { z } from 'zod';
import { checkFields, fields, readJson, shortText } from '../files/json.js';
import { CHECK_THE_PATH, readSavedFile } from '../files/private-file.js';
import { malformed, mismatch } from '../files/problems.js';
import { addressOf, halfOf, publicKeyOf } from '../keystore/ed25519.js';
import { sealSeed } from '../keystore/sealed-seed.js';
import { type FileForm, formOf, takeApart, tmkmsKeyIn, wrongForm } from './file-forms.js';

const ED25519 = 'tendermint/PrivKeyEd25519';

const typed = fields({ type: shortText(0, 100), value: z.base64('expected base64') });
const keySchema = fields({ address: shortText(0, 100).optional(), pub_key: typed, priv_key: typed });

/** Gno.land's file has other names of types, and its address in bech32. */
const gnoTyped = z.object({ '@type': z.string(), value: z.base64() });
const gnoKey = z.object({ pub_key: gnoTyped, priv_key: gnoTyped }).transform(({ pub_key, priv_key }) => ({
  address: addressOf(Buffer.from(pub_key.value, 'base64')),
  pub_key: { type: pub_key['@type'], value: pub_key.value },
  priv_key: { type: priv_key['@type'] === '/tm.PrivKeyEd25519' ? ED25519 : priv_key['@type'], value: priv_key.value },
}));

/** What to do if the key was written by another program. */
const REMEDIES: Partial<Record<FileForm, string>> = {
  horcruxShard:
    'give the priv_validator_key.json that was split into the shards, or move without it: docs/move-in.md#from-horcrux',
  horcruxPeerKey: 'to move from Horcrux see docs/move-in.md#from-horcrux',
  publicShard: 'give it with --shards',
};

const NAMED_MAX = 5;

/** Forms that have the key in them. */
const WITH_KEY: readonly FileForm[] = ['key', 'generatedKey', 'oldKey'];

export interface ValidatorKey {
  /**
   * First half of the expanded private key, 32 bytes (RFC 8032 section 5.1.5, step 1); the caller
   * wipes it.
   */
  readonly half: Uint8Array;
  /** Upper-case hexadecimal. Undefined if the file does not say whose key it is. */
  readonly address: string | undefined;
  /** Undefined for an expanded key, which has lost its seed. */
  readonly sealedSeed?: Uint8Array | undefined;
}

/**
 * Reads `priv_validator_key.json`, a file with key and state in one, or a softsign key of tmkms.
 *
 * @throws Problem `key`
 */
export async function importValidatorKey(file: string): Promise<ValidatorKey> {
  const content = await readSavedFile(file, false, CHECK_THE_PATH);
  try {
    const tmkms = tmkmsKeyIn(content.toString('latin1').trim());
    return tmkms === undefined ? cometKey(file, content) : tmkmsKey(tmkms);
  } finally {
    content.fill(0);
  }
}

/** @param key - 32, 64 or 96 bytes, see {@link tmkmsKeyIn}; wiped here */
function tmkmsKey(key: Buffer): ValidatorKey {
  const seed = isSeed(key) ? Uint8Array.from(key.subarray(0, 32)) : undefined;
  const half = seed === undefined ? Uint8Array.from(key.subarray(0, 32)) : halfOf(seed);
  // A YubiHSM has the scalar the other way round, and its public key at the end.
  if (key.length === 96) half.reverse();
  const publicKey = seed === undefined ? key.subarray(64) : publicKeyOf(seed);
  const address = publicKey.length === 0 ? undefined : addressOf(publicKey);
  const sealedSeed = seed && sealSeed(seed);
  seed?.fill(0);
  key.fill(0);
  return { half, address, sealedSeed };
}

/**
 * Of 64 bytes, tmkms has the expanded key. But CometBFT's `priv_key.value` is the seed, with the
 * public key behind it.
 */
function isSeed(key: Buffer): boolean {
  if (key.length !== 64) return key.length === 32;
  return key.subarray(32).equals(publicKeyOf(key.subarray(0, 32)));
}

function cometKey(file: string, content: Buffer): ValidatorKey {
  const found = formOf(content);
  if (found !== undefined && !WITH_KEY.includes(found))
    throw wrongForm(file, { expected: 'key', found, remedy: REMEDIES[found] ?? CHECK_THE_PATH });
  const read = takeApart(found, readJson(file, content));
  if (found !== undefined) refuseFurtherFields(file, read.key);
  const { address, pub_key, priv_key } = checkFields(file, gnoKey.safeParse(read.key).data ?? read.key, keySchema);
  if (priv_key.type !== ED25519)
    throw new Problem('KEY_TYPE_UNSUPPORTED', `this key is ${priv_key.type}`, { place: file });
  const secret = Buffer.from(priv_key.value, 'base64');
  if (secret.length !== 64) throw malformed(file, `expected a private key of 64 bytes, found ${secret.length}`);
  const seed = Uint8Array.from(secret.subarray(0, 32));
  const publicKey = publicKeyOf(seed);
  const half = halfOf(seed);
  const sealedSeed = sealSeed(seed);
  seed.fill(0);
  const stored = { publicKey: Buffer.from(pub_key.value, 'base64'), inPrivateKey: secret.subarray(32) };
  const own = addressOf(publicKey);
  const agrees =
    stored.publicKey.equals(publicKey) &&
    stored.inPrivateKey.equals(publicKey) &&
    (address?.toUpperCase() ?? own) === own;
  secret.fill(0);
  if (!agrees) {
    half.fill(0);
    const problem = `the private key belongs to address ${own}, but the file ${address === undefined ? 'has' : `says ${address} or`} another public key; is it damaged?`;
    throw mismatch(file, problem);
  }
  return { half, address: own, sealedSeed };
}

/** Some chains keep a second key in this file. An operator who only deleted it here would lose it after the move. */
function refuseFurtherFields(file: string, key: unknown): void {
  const further = Object.keys(z.looseObject({}).safeParse(key).data ?? {}).filter(
    (name) => !Object.hasOwn(keySchema.shape, name),
  );
  if (further.length === 0) return;
  // Any other name may be a secret that has slipped.
  const names = further.slice(0, NAMED_MAX).map((name) => (/^[a-z_]{1,24}$/i.test(name) ? name : '…'));
  throw malformed(
    file,
    `it has further fields (${names.join(', ')}), which the cluster does not keep, and which may hold a second secret; back those up for good, and give a copy that has only address, pub_key and priv_key`,
  );
}
