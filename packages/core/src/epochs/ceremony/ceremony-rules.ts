/**
 * The rules that decide when a change of epoch goes on, and when it is over.
 * `core/src/epochs/README.md` has the argument. In it, t and n are of the old epoch, and t′ and n′
 * of the next.
 */

import type { EpochChange } from '../../gen/cosigner/cosigner.js';
import { safetyMargin } from '../../signing/safety-margin.js';

/**
 * How many new members must hold their shares before the old epoch is closed. The next epoch can
 * then sign even if one of them dies, or if as many lie as it tolerates.
 *
 * No operator watches a scheduled change. So it leaves nobody behind.
 */
export function holdersNeeded({
  members,
  threshold,
  scheduled,
}: Pick<EpochChange, 'members' | 'threshold' | 'scheduled'>): number {
  if (scheduled) return members.length;
  return Math.min(members.length, threshold + Math.max(1, safetyMargin(threshold, members.length)));
}

/** @param ready - names of those that take part and are connected */
export function mayDeal(change: EpochChange, ready: ReadonlySet<string>): boolean {
  const members = change.members.filter(({ name }) => ready.has(name));
  return change.dealers.every((name) => ready.has(name)) && members.length >= holdersNeeded(change);
}

/** New members that are connected and take part. */
export interface Present {
  /** So many hold shares of one key share set. */
  readonly holding: number;
  /** Others wait for their shares, or hold others. */
  readonly hasWaiters: boolean;
}

/**
 * Whether the leader of the old epoch may propose to end it.
 *
 * @param hasWaited - the time is over for which it waits for further new members
 */
export function mayEnd(change: EpochChange, { holding, hasWaiters }: Present, hasWaited: boolean): boolean {
  return holding >= holdersNeeded(change) && (!hasWaiters || hasWaited);
}

/**
 * Whether the old shares may be destroyed: every member has begun the next epoch. A member that is
 * late may still need the deals of the old ones.
 */
export function isComplete({ members }: EpochChange, begun: ReadonlySet<string>): boolean {
  return members.every(({ name }) => begun.has(name));
}
