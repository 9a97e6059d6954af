/** Finds a member that looks well, but whose floor keeps it out of the votes that the others sign. */

import { FLOOR_ROUND } from './chain-table.js';

/** What one member's status says of a chain. */
export interface MarkedChain {
  readonly height?: string | null | undefined;
  readonly round?: number | null | undefined;
  readonly resetNumber?: number | undefined;
  readonly pause?: object | null | undefined;
  readonly silence?: object | null | undefined;
}

/** @param all - the same chain at each member that has answered, this one too */
export function hasLoneFloor(own: MarkedChain, all: readonly MarkedChain[], threshold: number): boolean {
  if (own.round !== FLOOR_ROUND) return false;
  const floor = BigInt(own.height ?? 0);
  const ofLife = all.filter(({ resetNumber = 0 }) => resetNumber === (own.resetNumber ?? 0));
  const hasReached = ({ height }: MarkedChain): boolean => BigInt(height ?? 0) >= floor;
  const votes = ofLife.filter(({ height, round }) => height && round !== FLOOR_ROUND);
  // The floor of t members is the cluster's, and a lower mark is only one that lags.
  if (votes.some(hasReached) || ofLife.filter(hasReached).length >= threshold) return false;
  // During a hold, another signer may have gone on.
  return votes.some(({ pause }) => !pause);
}
