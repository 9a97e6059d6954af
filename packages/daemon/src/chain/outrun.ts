/** Tells endpoints that are stuck from those of a halted chain, by what the cluster has signed. */

import { FLOOR_ROUND } from '../status/chain-table.js';
import type { ConsoleChain } from '../status/status.js';

/** The mark is at the height that is being decided, and an endpoint at the one before. */
export const BEHIND_MAX = 2n;

/** Whether no endpoint advances, and the cluster has voted beyond them. What they say is then of the past. */
export function hasOutrunEndpoints({ mark, onChain }: Pick<ConsoleChain, 'mark' | 'onChain'>): boolean {
  if (mark === undefined || mark.round === FLOOR_ROUND || onChain === undefined) return false;
  return onChain.endpoints.every(
    ({ state, height }) => state !== 'live' && mark.height > BigInt(height ?? 0) + BEHIND_MAX,
  );
}
