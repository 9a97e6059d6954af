import type { MarkRecord } from '@quorumsign/sign-state';
import { renderSignerState, type StateForm } from '../keystore/render-signer-state.js';

/** The state of a paused chain for each kind of signer, as one line of JSON. */
export function handOverStates(mark: MarkRecord | undefined): { readonly cometbft: string; readonly tmkms: string } {
  return { cometbft: stateLine(mark, 'cometbft'), tmkms: stateLine(mark, 'tmkms') };
}

export function stateLine(mark: MarkRecord | undefined, form: StateForm): string {
  return JSON.stringify(JSON.parse(renderSignerState(mark, form)));
}
