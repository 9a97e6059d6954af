/**
 * Writes the states that other signers read: tmkms (`src/chain/state.rs`), CometBFT (`privval/file.go`)
 * and Horcrux 3 (`signer/sign_state.go`).
 *
 * tmkms counts the steps from 0, and CometBFT from 1. The first knows a message by its block, and
 * the second by its sign bytes together with its signature, which are left out here. CometBFT then
 * refuses this height, round and step, and so does Horcrux.
 */

import { floorMark, type MarkRecord, type ParsedSignBytes, STEP_NUMBER } from '@quorumsign/sign-state';
import { renderJson } from '../files/json.js';

export type StateForm = 'tmkms' | 'cometbft' | 'horcrux';

/** @param mark - the last message of the chain; undefined: nothing was ever signed */
export function renderSignerState(mark: MarkRecord | undefined, form: StateForm): string {
  const stateOf = { tmkms: tmkmsState, cometbft: cometbftState, horcrux: horcruxState }[form];
  return renderJson(stateOf(mark));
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

/** The state of a paused chain for each kind of signer, as one line of JSON. */
export function handOverStates(mark: MarkRecord | undefined): { readonly cometbft: string; readonly tmkms: string } {
  return { cometbft: stateLine(mark, 'cometbft'), tmkms: stateLine(mark, 'tmkms') };
}

export function stateLine(mark: MarkRecord | undefined, form: StateForm): string {
  return JSON.stringify(JSON.parse(renderSignerState(mark, form)));
}
