/** The vectors of FROST and of Horcrux's shards: their shapes, and where the published ones are. */

import { ownVectors, type VectorSets } from '../../../test/support/vectors.js';

export interface Signer {
  readonly hiding_nonce_randomness: string;
  readonly binding_nonce_randomness: string;
  readonly hiding_nonce_commitment: string;
  readonly binding_nonce_commitment: string;
}

export interface Signing {
  readonly source: string;
  readonly participant_list: readonly number[];
  readonly group_secret_key: string;
  readonly group_public_key: string;
  readonly message: string;
  readonly share_polynomial_coefficients: readonly string[];
  readonly participant_shares: Readonly<Record<string, string>>;
  readonly round_one: Readonly<Record<string, Signer>>;
  readonly round_two: Readonly<Record<string, { readonly sig_share: string }>>;
  readonly sig: string;
  readonly config: { readonly MIN_PARTICIPANTS: number };
}

export const frostVectors: VectorSets<{ signings: readonly Signing[]; refused_elements: readonly string[] }> = {
  own: ownVectors('frost', 'frost'),
  file: 'rfc9591-ed25519.json',
  groups: {
    signings: ['zf_signing', 'zf_big_identifier_signing'],
    refused_elements: ['small_order_or_noncanonical_elements.elements', 'invalid_elements.elements'],
  },
};

export const shardVectors: VectorSets<{
  groups: readonly { t: number; n: number; seed: string; pub: string; shares: readonly string[] }[];
}> = {
  own: ownVectors('frost', 'horcrux-ed25519-shards'),
  file: 'horcrux-ed25519-shards.json',
  groups: { groups: 'groups' },
};
