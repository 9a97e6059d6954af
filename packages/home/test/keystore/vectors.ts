/** The files of a validator: their shapes, and where the published ones are. */

import { ownVectors, type VectorSets } from '../../../../test/support/vectors.js';

interface TypedKey {
  readonly type: string;
  readonly value: string;
}

export type KeyFile = { readonly address: string; readonly pub_key: TypedKey; readonly priv_key: TypedKey };
export type StateFile = { readonly height: string; readonly round: number | string; readonly step: number };

export const keyVectors: VectorSets<{
  ed25519: { public: string; address: string; priv_validator_key_json: KeyFile };
  other_key_files: readonly KeyFile[];
  initial_state: StateFile;
  state_after_prevote: StateFile;
  /** Of Tendermint 0.33 and older, where the round is a string. */
  old_state: StateFile;
}> = {
  own: ownVectors('home', 'keys'),
  file: 'keys.json',
  groups: {
    ed25519: 'ed25519',
    other_key_files: ['secp256k1', 'secp256k1eth', 'bls12_381'].map((type) => `${type}.priv_validator_key_json`),
    initial_state: 'priv_validator_state_json.initial',
    state_after_prevote: 'priv_validator_state_json.after_prevote',
    old_state: 'priv_validator_state_json.v0_33_and_older_form_of_round',
  },
};
