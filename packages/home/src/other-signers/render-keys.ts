/**
 * Writes the keys that other signers read, for a validator that moves away: tmkms
 * (`src/keyring/ed25519/signing_key.rs`), CometBFT (`privval/file.go`) and
 * Horcrux 3 (`signer/cosigner_key.go`).
 */

import { addressOf, publicKeyOf } from '../keystore/ed25519.js';
import type { HorcruxShard } from './horcrux-files.js';

const HALF_BYTES = 32;

/** `priv_validator_key.json`, byte for byte as CometBFT writes it. @param seed - 32 bytes */
export function renderCometbftKey(seed: Uint8Array): string {
  const publicKey = Buffer.from(publicKeyOf(seed));
  const secret = Buffer.concat([seed, publicKey]);
  const content = {
    address: addressOf(publicKey),
    pub_key: { type: 'tendermint/PubKeyEd25519', value: publicKey.toString('base64') },
    priv_key: { type: 'tendermint/PrivKeyEd25519', value: secret.toString('base64') },
  };
  secret.fill(0);
  return JSON.stringify(content, undefined, 2);
}

/** `CHAIN_shard.json`. Its public key is in protobuf: field 1, with 32 bytes. */
export function renderHorcruxShard({ identifier, groupKey, share }: HorcruxShard): string {
  const pubKey = Buffer.from([0x0a, 0x20, ...groupKey]).toString('base64');
  const privateShard = Buffer.from(share.buffer, share.byteOffset, share.length).toString('base64');
  return JSON.stringify({ pubKey, privateShard, id: identifier });
}

/**
 * @param scalar - clamped, 32 bytes, little-endian
 * @param prefix - 32 random bytes. tmkms hashes them into its nonces, so they are as secret as the
 *   key
 * @returns base64 of the expanded key
 */
export function renderTmkmsKey(scalar: Uint8Array, prefix: Uint8Array): string {
  if (scalar.length !== HALF_BYTES || prefix.length !== HALF_BYTES)
    throw new Error(`expected two halves of ${HALF_BYTES} bytes, found ${scalar.length} and ${prefix.length}`);
  const expanded = Buffer.concat([scalar, prefix]);
  const text = expanded.toString('base64');
  expanded.fill(0);
  return `${text}\n`;
}
