/** Signs as a signer outside the cluster does, which has the whole key. */

import type { Frost, GroupPublic, SigningShare } from '@quorumsign/frost';
import type { Random } from './random.js';

export interface WholeKey {
  readonly group: GroupPublic;
  readonly shares: readonly SigningShare[];
}

export function signWhole(
  frost: Frost,
  { group, shares }: WholeKey,
  signBytes: Uint8Array,
  random: Random,
): Uint8Array {
  const signers = shares.map((share) => ({ share, pair: frost.generateNonces(share, (n) => random.bytes(n)) }));
  const commitments = signers.map(({ share, pair }) => ({ identifier: share.identifier, commitment: pair.commitment }));
  const bound = frost.openSession(group, commitments).bind(signBytes);
  return bound.aggregate(new Map(signers.map(({ share, pair }) => [share.identifier, bound.signShare(share, pair)])));
}
