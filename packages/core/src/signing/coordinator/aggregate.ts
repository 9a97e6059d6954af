/** Puts shares together. No signature leaves a cosigner that has not verified it natively. */

import type { BoundSession } from '@quorumsign/frost';
import { isFrostErrorByPeer } from '../errors.js';
import type { CoreDeps } from '../types.js';

/** @returns undefined if a share is wrong */
export function verifiedAggregate(
  bound: BoundSession,
  shares: ReadonlyMap<number, Uint8Array>,
  { key, message }: { readonly key: Uint8Array; readonly message: Uint8Array },
  { verify }: Pick<CoreDeps, 'verify'>,
): Uint8Array | undefined {
  try {
    const signature = bound.aggregate(shares);
    return verify(key, message, signature) ? signature : undefined;
  } catch (error) {
    if (isFrostErrorByPeer(error)) return undefined; // A share that is no scalar.
    throw error;
  }
}
