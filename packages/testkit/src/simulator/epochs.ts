/** The epochs of a plan: the first one, and those to which the operators may change. */

import { changeFrom, type Epoch, type EpochChange, type KeyShareSet } from '@quorumsign/core';
import type { GroupPublic } from '@quorumsign/frost';
import type { Plan, Resharing } from './plan.js';

export const CLUSTER = 'simulated';

export interface EpochOfPlan {
  readonly members: readonly string[];
  readonly threshold: number;
}

/** All epochs of a plan in order. The first has number 1. */
export function epochsOf({ members, threshold, change }: Plan): readonly EpochOfPlan[] {
  const first = { members, threshold };
  if (change === undefined) return [first];
  return change.following === undefined ? [first, change] : [first, change, change.following];
}

/** Cosigners of all epochs. */
export function cosignersOf(plan: Plan): string[] {
  return [...new Set(epochsOf(plan).flatMap(({ members }) => members))];
}

/** Where a cosigner is dialled. The simulated network has no addresses. */
export function addressOf(name: string): string {
  return `${name}:7070`;
}

/**
 * Makes the change that the operators authorise, from a member's key share set of the old epoch.
 *
 * @param nonce - 16 random bytes
 */
export function resharingChange(shareSet: KeyShareSet, to: Resharing, nonce: Uint8Array): EpochChange {
  return changeFrom({ cluster: CLUSTER, shareSet, addressOf }, { ...to, renewed: [] }, nonce);
}

/** The key share set of a member of the first epoch. */
export function firstShareSet(
  { members, threshold }: Plan,
  at: number,
  epoch: Epoch,
  chains: readonly { chainId: string; group: GroupPublic; shares: readonly KeyShareSet['chains'][number]['share'][] }[],
): KeyShareSet {
  return {
    epoch,
    members: members.map((name, index) => ({ name, identifier: index + 1, address: addressOf(name) })),
    threshold,
    chains: chains.map(({ chainId, group, shares }) => {
      const share = shares[at];
      if (share === undefined) throw new Error('expected a share for each member');
      return { chainId, group, share };
    }),
  };
}
