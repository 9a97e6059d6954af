/**
 * Writes the keys and states that other signers read, for a validator that moves away: tmkms
 * (`src/keyring/ed25519/signing_key.rs`, `src/chain/state.rs`), CometBFT (`privval/file.go`) and
 * Horcrux 3 (`signer/cosigner_key.go`, `signer/sign_state.go`).
 *
 * tmkms counts the steps from 0, and CometBFT from 1. The first knows a message by its block, and
 * the second by its sign bytes together with its signature, which are left out here. CometBFT then
 * refuses this height, round and step, and so does Horcrux.
 */

import { floorMark, type MarkRecord, type ParsedSignBytes, STEP_NUMBER } from '@quorumsign/sign-state';
import type { HorcruxShard } from './horcrux-files.js';
import { publicKeyOf } from './seed.js';
import { addressOf } from './validator-key.js';

const HALF_BYTES = 32;

export type StateForm = 'tmkms' | 'cometbft' | 'horcrux';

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

/** @param mark - the last message of the chain; undefined: nothing was ever signed */
export function renderSignerState(mark: MarkRecord | undefined, form: StateForm): string {
  const stateOf = { tmkms: tmkmsState, cometbft: cometbftState, horcrux: horcruxState }[form];
  return `${JSON.stringify(stateOf(mark), undefined, 2)}\n`;
}

function tmkmsState(mark: MarkRecord | undefined): object {
  if (mark === undefined) return { height: '0', round: '0', step: 0, block_id: null };
  // Without its bytes, a message cannot be distinguished from another one at its HRS. So the whole
  // height is over.
  const { height, round, step, signBytes } =
    mark.signBytes === undefined ? floorMark(mark.height, mark.chainId, mark.timeMs) : mark;
  return { height: `${height}`, round: `${round}`, step: STEP_NUMBER[step] - 1, block_id: blockId(signBytes) };
}

function cometbftState(mark: MarkRecord | undefined): object {
  if (mark === undefined) return { height: '0', round: 0, step: 0 };
  return { height: `${mark.height}`, round: mark.round, step: STEP_NUMBER[mark.step] };
}

/** Its round has 64 bits, and is therefore a text. */
function horcruxState(mark: MarkRecord | undefined): object {
  return { ...cometbftState(mark), round: `${mark?.round ?? 0}`, nonce_public: null };
}

function blockId(signBytes: ParsedSignBytes | undefined): object | null {
  if (signBytes?.blockId === undefined) return null;
  const { hash, partSetTotal, partSetHash } = signBytes.blockId;
  return { hash: hexadecimal(hash), parts: { total: partSetTotal, hash: hexadecimal(partSetHash) } };
}

function hexadecimal(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex').toUpperCase();
}
