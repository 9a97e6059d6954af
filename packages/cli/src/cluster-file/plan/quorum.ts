/** Who runs at this moment, and so whether keys may change, and whether a cosigner may be started or stopped. */

import type { ReportedStatus } from '@quorumsign/daemon/apply';
import type { AskedStatus } from '@quorumsign/daemon/status';
import type { Draft, Epoch, Seen } from './types.js';

export const TURN_SECONDS = 60;
/** The look that allows a stop begins in this first part of the turn. */
const LOOK_SECONDS = 20;
/** The rest is for the stop, which systemd ends after 10 s, and for clocks that differ. `doctor` warns at 5 s. */
const STOP_SECONDS = 40;

export function isLinked(status: ReportedStatus | undefined, name: string): boolean {
  return status?.peers.some((peer) => peer.name === name && peer.connected) === true;
}

/** A machine's own word counts. For an absent one, every cosigner that runs must have heard from it. */
export function statusOf({ seen }: Pick<Draft, 'seen'>, name: string): ReportedStatus | undefined {
  const own = seen.find((each) => each.name === name);
  if (own !== undefined) return own.status;
  // A cosigner keeps the others' answers for a moment, but knows at once that a connection has ended.
  const heardBy = (status: NonNullable<Seen['status']>): ReportedStatus | undefined =>
    isLinked(status, name) ? status.others.find((each) => each.name === name)?.status : undefined;
  const told = seen.flatMap(({ status }) => (status ? [heardBy(status)] : []));
  return told.includes(undefined) ? undefined : (told.find((each) => !each?.ready) ?? told[0]);
}

/**
 * New keys, new members and the end of a run need all of these cosigners, and not only t.
 *
 * @returns undefined if they are ready, connected with each other, and in no change of epoch
 */
export function awaitedOfAll(draft: Draft, names: readonly string[]): string | undefined {
  return awaitedLinks(draft, names) ?? awaitedEpoch(draft);
}

export function awaitedLinks(draft: Pick<Draft, 'seen'>, names: readonly string[]): string | undefined {
  for (const name of names) {
    const status = statusOf(draft, name);
    if (!status?.ready) return `${name} to be ready`;
    const missing = names.find((other) => other !== name && !isLinked(status, other));
    if (missing !== undefined) return `${name} to connect with ${missing}`;
  }
  return undefined;
}

export function awaitedEpoch({ seen }: Pick<Draft, 'seen'>): string | undefined {
  return seen.some(({ underWay, changes }) => underWay || changes?.isEnding) ? 'the change of epoch to end' : undefined;
}

/**
 * Whether t running members of the newest epoch each have every key. Only then may a plan advise
 * emptying the homes that lack something, because the operator may empty all of them at once.
 */
export function hasWholeQuorum(seen: readonly Seen[]): boolean {
  const newest = Math.max(...seen.map(({ epoch }) => epoch?.number ?? 0));
  const members = seen.filter(({ epoch }) => epoch?.number === newest);
  const all = seen.flatMap(({ keys }) => keys);
  const hasAll = ({ keys }: Seen): boolean =>
    all.every(({ keyId, address }) => keys.some((own) => own.keyId === keyId && own.address === address));
  const whole = members.filter((each) => each.status !== undefined && hasAll(each));
  return whole.length >= (members[0]?.epoch?.threshold ?? Infinity);
}

/** What `mayStop` reads. */
export function statusesOf(seen: readonly Seen[]): AskedStatus[] {
  return seen.flatMap(({ status }) => status ?? []);
}

/**
 * An operator may have stopped the cluster because another signer has the key. So a start must not be
 * the one with which a chain is signed again.
 */
export function wouldResume(draft: Draft, { settings, keys, held }: Seen, epoch: Epoch): boolean {
  if (epoch.members.filter(({ name }) => statusOf(draft, name) !== undefined).length >= epoch.threshold) return false;
  return (settings?.chains ?? []).some(
    ({ chainId, keyOf }) => (keyOf || keys.some(({ keyId }) => keyId === chainId)) && !held.includes(chainId),
  );
}

/**
 * Two runs that reach different machines share no lease. Each could see all cosigners sign, and stop
 * its own. So the minutes of the clock go round the members, and such a run stops a cosigner only in
 * that one's minute, after a look in the same minute. The next member's run then sees the stop.
 *
 * @returns the time on the machine's own clock before which its stop must begin; undefined outside its turn
 */
export function stopBySeconds({ name, epoch, probe }: Seen): number | undefined {
  if (epoch === undefined || probe === undefined) return undefined;
  // The order is not the file's, because each administrator may have another copy.
  const names = epoch.members.map((member) => member.name).sort();
  const turn = Math.floor(probe.seconds / TURN_SECONDS);
  if (names[turn % names.length] !== name || probe.seconds % TURN_SECONDS >= LOOK_SECONDS) return undefined;
  return turn * TURN_SECONDS + STOP_SECONDS;
}
