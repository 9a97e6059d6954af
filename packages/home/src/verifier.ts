/**
 * Native Ed25519 verification (OpenSSL). It shares no code with the library that makes the
 * signatures. Key objects are kept, because they are expensive to create.
 */

import { createPublicKey, type KeyObject, verify } from 'node:crypto';

export function createVerifier(): (groupKey: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean {
  const keys = new Map<string, KeyObject>();
  return (groupKey, message, signature) => {
    const name = Buffer.from(groupKey.buffer, groupKey.byteOffset, groupKey.length).toString('base64url');
    let key = keys.get(name);
    if (key === undefined) {
      key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: name }, format: 'jwk' });
      keys.set(name, key);
    }
    return signature.length === 64 && verify(null, message, key, signature);
  };
}
