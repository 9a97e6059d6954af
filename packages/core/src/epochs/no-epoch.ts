/** A cosigner that is in no epoch: what it shows, and what its operator reads. */

import type { StorePosition } from '../gen/cosigner/cosigner.js';
import type { Epoch } from '../signing/epoch.js';
import type { CoreStatus } from '../signing/status-types.js';
import type { KeyShareSet } from '../signing/types.js';

export function statusOfNone(position: StorePosition, held: number): CoreStatus {
  return {
    role: 'follower',
    term: 0n,
    leader: undefined,
    connected: [],
    fenced: [],
    isJoining: true,
    position,
    hasLeader: false,
    held,
    nonces: 0,
    chains: [],
  };
}

export function noShares({ number, name }: Epoch, have: readonly KeyShareSet[]): string {
  const found = have.map(({ epoch }) => epoch.number).join(', ') || 'none';
  return (
    `NO_SHARES: this store is of epoch ${number}${name === '' ? '' : ` (${name})`}, and of that the home has no shares; found those of: ${found}. ` +
    'Put the share files of that epoch back; an older one is over, and nothing is signed with it any more'
  );
}
