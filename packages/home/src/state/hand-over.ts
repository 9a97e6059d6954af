import { renderSignerState, type StateForm } from '@quorumsign/keystore';
import type { MarkRecord } from '@quorumsign/sign-state';

/** The state of a paused chain for each kind of signer, as one line of JSON. */
export function handOverStates(mark: MarkRecord | undefined): { readonly cometbft: string; readonly tmkms: string } {
  const stateOf = (form: StateForm): string => JSON.stringify(JSON.parse(renderSignerState(mark, form)));
  return { cometbft: stateOf('cometbft'), tmkms: stateOf('tmkms') };
}
