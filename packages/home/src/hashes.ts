/** The hash functions for the core. */

import { createHmac, hash } from 'node:crypto';
import { type CoreDeps, storeName } from '@quorumsign/core';

export const hashes: Pick<CoreDeps, 'sha256' | 'hmacSha256'> = {
  sha256: (bytes) => hash('sha256', bytes, 'buffer'),
  hmacSha256: (key, bytes) => createHmac('sha256', key).update(bytes).digest(),
};

/**
 * The name by which the other cosigners know a store, in hexadecimal. Only the store's own cosigner
 * knows the store id.
 */
export function publicStoreName(storeId: string): string {
  return storeName(Buffer.from(storeId, 'hex'), hashes.hmacSha256).toHex();
}
