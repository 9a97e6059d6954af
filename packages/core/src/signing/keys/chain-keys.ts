/**
 * Which of a chain's keys signs. A chain has two around a rotation.
 *
 * Both have the chain's one mark, and the rule never looks at the key. So no choice made here can
 * sign twice, and cosigners need not agree on the height of the switch.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { CoreChain } from '../types.js';

/** The public keys of a chain: its own, and then the next one if there is one. */
export function keysOf({ group, next }: Pick<CoreChain, 'group' | 'next'>): Uint8Array[] {
  return next === undefined ? [group.groupKey] : [group.groupKey, next.group.groupKey];
}

/** The public key that the chain expects at a height. */
export function keyAt({ group, next }: Pick<CoreChain, 'group' | 'next'>, height: bigint): Uint8Array {
  return next?.fromHeight !== undefined && height >= next.fromHeight ? next.group.groupKey : group.groupKey;
}

/**
 * The chain with the group and share that sign.
 *
 * @param key - undefined: the key of the height
 * @returns undefined if the chain has no such key
 */
export function withKey(chain: CoreChain, key: Uint8Array | undefined, height: bigint): CoreChain | undefined {
  const { next } = chain;
  if (key === undefined && next === undefined) return chain;
  const wanted = key ?? keyAt(chain, height);
  if (equalBytes(wanted, chain.group.groupKey)) return chain;
  if (next === undefined || !equalBytes(wanted, next.group.groupKey)) return undefined;
  return { ...chain, group: next.group, share: next.share };
}

/**
 * How a request names its key. A chain with one key sends nothing, as every release expects.
 *
 * @param chain - as {@link withKey} returns it
 */
export function sentKey({ group, next }: CoreChain): Uint8Array | undefined {
  return next === undefined ? undefined : group.groupKey;
}

/** The reason of a refusal. */
export function noSuchKey(chainId: string): string {
  return `this cosigner has no share of that key of ${chainId}`;
}
