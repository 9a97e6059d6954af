/**
 * Finds a keyFile that has another key than the cluster. After a move or a rotation, that is a node's
 * dummy key or an old one. But it may be the validator's only real key, which the operator is about
 * to destroy. It holds back no step either way.
 */

import type { Draft, Seen } from './types.js';

export function planOtherKeys({ wanted, seen, later, notes, otherKeys }: Draft): void {
  for (const { chainId, keyFile } of wanted.chains) {
    const given = wanted.addresses.get(chainId);
    const own = seen.flatMap(({ keys }) => keys).find(({ keyId, address }) => keyId === chainId && address !== given);
    if (given === undefined || own === undefined) continue;
    otherKeys.push(chainId);
    (isInService(seen, chainId) ? notes : later).push(
      `The cluster has the key ${own.address} for ${chainId}. ${keyFile} is another key, and is not used: ${given}. ` +
        'If your validator has that address, KEEP THE FILE, and follow docs/operation/one-file.md#the-wrong-key-was-split. ' +
        "If it is an old key or a node's dummy key, take the line keyFile out",
    );
  }
}

/** The operator has resumed the chain, and no endpoint misses the cluster's key in the active set. */
function isInService(seen: readonly Seen[], chainId: string): boolean {
  const views = seen.flatMap(({ status }) => status?.chains.find((each) => each.chainId === chainId) ?? []);
  return views.some(({ pause }) => !pause) && views.every(({ onChain }) => onChain?.active !== false);
}
