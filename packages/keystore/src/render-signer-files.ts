/**
 * Writes what other signers read, for a validator that moves away: the softsign key of tmkms
 * (`src/keyring/ed25519/signing_key.rs`), and the state files of tmkms (`src/chain/state.rs`) and
 * CometBFT (`privval/file.go`, `FilePVLastSignState`).
 *
 * tmkms counts the steps from 0, and CometBFT from 1. The first knows a message by its block, and
 * the second by its sign bytes together with its signature, which are left out here. CometBFT then
 * refuses this height, round and step.
 */

import { floorMark, type MarkRecord, type ParsedSignBytes, STEP_NUMBER } from '@quorumsign/sign-state';

const HALF_BYTES = 32;

export type StateForm = 'tmkms' | 'cometbft';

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
  return `${JSON.stringify(form === 'tmkms' ? tmkmsState(mark) : cometbftState(mark), undefined, 2)}\n`;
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

function blockId(signBytes: ParsedSignBytes | undefined): object | null {
  if (signBytes?.blockId === undefined) return null;
  const { hash, partSetTotal, partSetHash } = signBytes.blockId;
  return { hash: hexadecimal(hash), parts: { total: partSetTotal, hash: hexadecimal(partSetHash) } };
}

function hexadecimal(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex').toUpperCase();
}
