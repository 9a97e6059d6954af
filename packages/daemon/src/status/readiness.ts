/** Says in words why a cosigner is not ready, from its status. */

import { ailmentWords, type SickJson } from './sick.js';

/** What readiness depends on; part of `ConsoleStatus`. */
export interface Readiness {
  readonly ready: boolean;
  readonly cosigner?: string;
  readonly sick?: readonly SickJson[] | undefined;
  /** 0: the cosigner is in no epoch yet. */
  readonly epoch: number;
  /** The cosigner has a new store, and has not heard from all others yet. */
  readonly joining?: boolean;
  /** The cosigner has closed its epoch, and is not in the next one. */
  readonly closed?: boolean;
  readonly leader: string | undefined;
  readonly threshold: number;
  readonly peers: readonly {
    readonly name: string;
    readonly connected: boolean;
    readonly lastError?: string | undefined;
  }[];
}

/** @returns undefined when ready, else the reason and what to look at */
export function unreadyReason(status: Readiness): string | undefined {
  if (status.ready) return undefined;
  if (status.epoch === 0)
    return 'it has no share yet; it gets one when the others have applied the change that admits it: quorumsign members show';
  if (status.closed === true)
    return `its epoch ${status.epoch} is closed; see quorumsign members show on another cosigner. If no change is under way there and this cosigner is no member, stop it. Delete its home only if the members have every key that quorumsign keys show names there`;
  const away = status.peers.filter((peer) => !peer.connected);
  const names = away
    .map(({ name, lastError }) => (lastError === undefined ? name : `${name} (${lastError})`))
    .join(', ');
  if (status.joining === true)
    return `it has a new store, and waits to hear from every other cosigner${names === '' ? '' : `; not connected: ${names}`}`;
  const reachable = 1 + status.peers.length - away.length;
  if (reachable < status.threshold) {
    return `${reachable} of ${status.threshold} needed cosigners reachable; not connected: ${names}`;
  }
  const sick = status.sick?.find(({ name, lasting }) => lasting && name === status.cosigner);
  if (sick !== undefined && sick.cause !== 'link') return `it is sick: ${ailmentWords(sick)}`;
  if (status.leader === undefined) return 'no leader elected';
  return `not ready to take requests yet${names === '' ? '' : `; after a start it waits up to 2 s for cosigners that are not connected: ${names}`}`;
}
