/** One validator's key, as CometBFT writes it and as the Cosmos SDK shows it. */

import { ownVectors } from '../../../test/support/vectors.js';

interface TypedKey {
  readonly type: string;
  readonly value: string;
}

const { ed25519, bech32 } = ownVectors<{
  ed25519: { priv_validator_key_json: { address: string; pub_key: TypedKey; priv_key: TypedKey } };
  bech32: { address: string; public_key: string };
}>('home', 'keys');

export const KEY = ed25519.priv_validator_key_json;
export const BECH32 = bech32.address;
export const BECH32_PUB = bech32.public_key;
