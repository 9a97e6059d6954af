/** A validator's public key, as operators and chains write it. */

import { addressOf } from '../keystore/validator-key.js';

export interface PublicKeyForms {
  readonly address: string;
  /** Base64. */
  readonly publicKey: string;
  /** As the transactions of a Cosmos SDK take it. */
  readonly cosmosPublicKey: { readonly '@type': string; readonly key: string };
}

export function publicKeyForms(key: Uint8Array): PublicKeyForms {
  const publicKey = Buffer.from(key).toString('base64');
  return {
    address: addressOf(key),
    publicKey,
    cosmosPublicKey: { '@type': '/cosmos.crypto.ed25519.PubKey', key: publicKey },
  };
}
