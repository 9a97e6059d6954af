/**
 * Every chain has a next key from the start, and expects it from some height on. A request names the
 * key of its height, as the address of a vote does. No cosigner is told that height.
 */

import { nextKeyId } from '@quorumsign/sign-state';
import type { Plan } from './plan.js';
import type { Random } from './random.js';
import { readSignBytes } from './read-sign-bytes.js';

/** The same plan with a switch while things go wrong. */
export function withNextKeys(plan: Plan, random: Random): Plan {
  const heights = Math.ceil(plan.durationMs / plan.blockMs);
  return { ...plan, nextKeysFrom: 2 + random.below(heights) };
}

/** The ids of the keys that are dealt besides those of the chains. */
export function nextKeyIds({ chains, nextKeysFrom }: Plan): string[] {
  return nextKeysFrom === undefined ? [] : chains.map(nextKeyId);
}

/** The id of the key that must sign a message; undefined if its chain has only one. */
export function keyIdOf({ chains, nextKeysFrom }: Plan, message: Uint8Array): string | undefined {
  const read = nextKeysFrom === undefined ? undefined : readSignBytes(message);
  if (nextKeysFrom === undefined || read === undefined || !chains.includes(read.chainId)) return undefined;
  return read.height >= BigInt(nextKeysFrom) ? nextKeyId(read.chainId) : read.chainId;
}
