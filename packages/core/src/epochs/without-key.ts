/** What is left of a key share set when an operator removes one of a chain's two keys. */

import { equalBytes, nextKeyId } from '@quorumsign/sign-state';
import type { KeyShareSet, SharedChain } from '../signing/types.js';

/**
 * The key that stays is under the chain's id, so the chain is like one that never had another.
 *
 * @returns undefined unless the chain has two keys, and this is one of them
 */
export function withoutKey(
  shareSet: KeyShareSet,
  chainId: string,
  key: Uint8Array,
): { readonly left: KeyShareSet; readonly removed: SharedChain } | undefined {
  const [old, next] = [chainId, nextKeyId(chainId)].map((id) => shareSet.chains.find((each) => each.chainId === id));
  if (old === undefined || next === undefined) return undefined;
  const removed = [next, old].find(({ group }) => equalBytes(group.groupKey, key));
  if (removed === undefined) return undefined;
  const kept = { ...(removed === old ? next : old), chainId };
  const chains = shareSet.chains.filter((each) => each !== next).map((each) => (each === old ? kept : each));
  return { left: { ...shareSet, chains }, removed };
}
