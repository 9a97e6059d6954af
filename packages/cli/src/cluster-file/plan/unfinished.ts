/** What an interrupted job has left in the way of a change of the members. */

import { chainOfKeyId } from '@quorumsign/sign-state';
import { leavers, serviceOf } from '../file/schema.js';
import { hasWholeQuorum, isLinked } from './quorum.js';
import type { Draft, Seen } from './types.js';
import { unopenedKeys } from './upkeep.js';

export function otherChangeText(name: string): string {
  return `${name} has approved another change. Let it end, or run quorumsign members withdraw there`;
}

/**
 * A change needs all its new members. A cosigner refuses the withdrawal if it is too late for one.
 *
 * @param approvers - members that have approved a change which has not begun
 * @returns whether any withdraws
 */
export function planWithdrawals({ wanted, steps }: Draft, approvers: readonly Seen[], empty: readonly Seen[]): boolean {
  const lost = [...leavers(wanted), ...empty.map(({ name }) => name)];
  const count = steps.length;
  for (const { name, underWay } of approvers) {
    const needed = underWay?.change.members.find((member) => lost.includes(member.name));
    if (needed !== undefined)
      steps.push({ kind: 'withdraw', name, text: `withdraw from the unfinished change, which needs ${needed.name}` });
  }
  return steps.length > count;
}

/**
 * A change passes on only the key shares that are open, and a reload opens only those of listed
 * chains. The entry for that has no node.
 *
 * @returns whether a member has to open one first
 */
export function planOpenings({ wanted, steps, later }: Draft, members: readonly Seen[]): boolean {
  const count = steps.length + later.length;
  const given = wanted.chains.map(({ chainId }) => chainId);
  for (const machine of members) {
    const { name, entry, settings: present, status } = machine;
    if (present === undefined || status === undefined) continue;
    const isUnlisted = (id: string): boolean => present.chains.every(({ chainId }) => chainId !== id);
    const ids = [...new Set(unopenedKeys(machine).map(chainOfKeyId))];
    if (ids.length === 0) continue;
    const unknown = ids.find((id) => !given.includes(id) && !wanted.remove?.chains?.includes(id));
    const entries = ids.filter(isUnlisted).map((chainId) => ({ chainId, standBy: true }));
    const text = `open its key shares of ${ids.join(', ')}, to pass them on`;
    const settings = { ...present, chains: [...present.chains, ...entries] };
    if (unknown !== undefined)
      later.push(
        `${name} has a key share of ${JSON.stringify(unknown)}, which the file lacks. Add the chain, or name it in remove.chains`,
      );
    else if (serviceOf(entry) !== 'helm') steps.push({ kind: 'settings', name, text, settings, needs: 'reload' });
    else later.push(`${name} has to ${text}. List them in Helm's values, new ones with standBy, and reload it`);
  }
  return steps.length + later.length > count;
}

/**
 * A first store takes part when it has met every member. If one is lost before that, it never does.
 *
 * @returns the way out; undefined if no member is stuck
 */
export function neverMet(
  { wanted, absent }: Draft,
  members: readonly Seen[],
  going: readonly string[],
): string | undefined {
  const lost = going.filter((name) => !members.some(({ status }) => isLinked(status, name)));
  const stuck = members.filter(({ awaitsAll }) => awaitsAll);
  if (lost.length === 0 || stuck.length === 0) return undefined;
  const namesOf = (list: readonly Seen[]): string => list.map(({ name }) => name).join(', ');
  const problem = `${namesOf(stuck)} cannot take part before all first members have met. If ${lost.join(', ')} cannot be started`;
  if (hasWholeQuorum(members.map((each) => (each.awaitsAll ? { ...each, status: undefined } : each))))
    return `${problem}, ${stuck.map(({ name }) => `stop ${name} and empty its home`).join(', and ')}`;
  const isInFiles = ({ keys, held, resets }: Seen): boolean =>
    !resets?.length &&
    keys.every(({ keyId, address }) => wanted.addresses.get(keyId) === address && held.includes(keyId));
  const isNew = (each: Seen): boolean => each.awaitsAll === true && each.epoch?.number === 1 && isInFiles(each);
  if (absent.length > 0 || !members.every(isNew))
    return `${problem}, keep every home, and recover ${namesOf(members)} with ${lost.map((name) => `--lost=${name}`).join(' ')}: docs/recovery.md`;
  const traces = wanted.fetched.length > 0 ? `${wanted.pin.file} and ${wanted.backups}` : wanted.pin.file;
  return `${problem}, begin again from the key files: stop ${namesOf(members)}, move the content of their homes away, move ${traces} away, and run this again`;
}
