/**
 * Takes a floor from the chain. An operator says that the other signer has stopped. The floor is
 * above all that it can have signed until then, and counts only when every live endpoint has shown
 * blocks without its signature.
 */

import type { WitnessedHeights } from './witnesses.js';

/** Commits without the key's signature that must follow the last one with it. */
export const QUIET_BLOCKS = 2n;

export type QuietVerdict =
  /** Every live endpoint has passed the floor. */
  | { readonly kind: 'quiet'; readonly floor: bigint }
  | { readonly kind: 'waits'; readonly floor: bigint }
  /** It has signed a height that began after the operator's word. */
  | { readonly kind: 'still-signs'; readonly height: bigint };

/**
 * @param reach - {@link WitnessedHeights.reach} at the moment of the operator's word
 * @param lastSigned - the height of the highest precommit of the key that was seen; 0n: none
 */
export function judgeQuiet(reach: bigint, lastSigned: bigint, now: WitnessedHeights | undefined): QuietVerdict {
  if (lastSigned > reach) return { kind: 'still-signs', height: lastSigned };
  const floor = lastSigned + QUIET_BLOCKS > reach ? lastSigned + QUIET_BLOCKS : reach;
  return { kind: now !== undefined && now.lowest >= floor ? 'quiet' : 'waits', floor };
}
