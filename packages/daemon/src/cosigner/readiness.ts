/**
 * Whether a cosigner is ready to serve nodes. In a rolling restart, the next cosigner may restart
 * only when this one is ready.
 */

import type { EpochedStatus, SickMember } from '@quorumsign/core';

/**
 * After its start, a cosigner is ready only when all others are connected, or after this time.
 * Otherwise a rolling restart could stop the leader while the remaining cosigners are not connected
 * to each other yet. Then nobody could sign.
 */
export const MEET_MS_MAX = 2000;

export interface Surroundings {
  readonly threshold: number;
  /** All other cosigners. */
  readonly peers: readonly { readonly connected: boolean }[];
  /** Time since the start was complete. Undefined before that. */
  readonly upMs: number | undefined;
  /** What ails this cosigner. */
  readonly sick?: SickMember | undefined;
}

type Standing = Pick<EpochedStatus, 'hasLeader' | 'isJoining' | 'isClosed' | 'connected'>;

export function isReady(
  { hasLeader, isJoining, isClosed, connected }: Standing,
  { threshold, peers, upMs, sick }: Surroundings,
): boolean {
  if (upMs === undefined || !hasLeader || isJoining || connected.length + 1 < threshold) return false;
  // The members of a closed epoch keep their leader, but give no share.
  if (isClosed) return false;
  // A far cosigner is as well as it will ever be, and a rolling restart would wait for it for ever.
  if (sick?.lasting && !sick.needed && sick.cause !== 'link') return false;
  return upMs >= MEET_MS_MAX || peers.every((peer) => peer.connected);
}
