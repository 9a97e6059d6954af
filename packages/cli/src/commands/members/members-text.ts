/** An epoch and a change of the members, in words. */

import type { EpochChange } from '@quorumsign/core';
import type { MembersJson, PartyJson } from '@quorumsign/daemon';
import { decodeChange } from '@quorumsign/home';
import { alignedLines } from '../../answer.js';
import { withoutControls } from '../../context.js';

/** So much of a change's id is shown and typed. */
export const ID_SHOWN = 8;
const REFUSAL_CHARACTERS_MAX = 240;

export function membersText(found: MembersJson): string {
  const { epoch, begunMs, threshold, members, change, proposals } = found;
  const since = begunMs === 0 ? '' : `, since ${new Date(begunMs).toISOString().slice(0, 16)}Z`;
  const lines =
    epoch === 0
      ? ['in no epoch yet: this cosigner has no share. It gets one by the change of epoch that admits it']
      : [`epoch ${epoch}${since}; ${threshold} of ${members.length} sign`, ...memberLines(found)];
  if (change !== null) {
    const name = `change ${change.id.slice(0, ID_SHOWN)} to epoch ${change.epoch}`;
    // A cosigner follows the others without its own yes, too.
    const follows = change.parties.some(({ name, hasClosed }) => name === found.cosigner && hasClosed);
    if (!change.isWithdrawn || follows) lines.push('', `${name}: under way`, partiesText(change.parties));
    else if (decodeChange(change.change).scheduled)
      lines.push('', `${name}: a scheduled refresh, given up. The next try follows by itself`);
    else lines.push('', `${name}: this cosigner has withdrawn from it`, partiesText(change.parties));
  }
  if (found.isEnding) lines.push('', ENDING);
  if (found.notDestroyed !== undefined) lines.push('', `!! ${notDestroyedText(found)}`);
  for (const { id, change: encoded } of proposals) {
    const proposed = decodeChange(encoded);
    if (id === change?.id || proposed.epoch <= epoch) continue;
    lines.push('', `proposed: ${describeChange(id, proposed)}`, `  quorumsign members apply ${id.slice(0, ID_SHOWN)}`);
  }
  return lines.join('\n');
}

function memberLines({ cosigner, members, connected, change }: MembersJson): string[] {
  const width = Math.max(...members.map(({ name }) => name.length));
  const isHeard = (name: string) => change?.parties.some((party) => party.name === name && party.isHeard) === true;
  return members.map(({ name, identifier }) => {
    const away = isHeard(name) ? 'waits for the next epoch' : 'NOT CONNECTED';
    const state = name === cosigner ? 'this cosigner' : connected.includes(name) ? 'connected' : away;
    return `  ${name.padEnd(width)}  share ${identifier}  ${state}`;
  });
}

/** One line for each cosigner that has a part in a change. Then the messages that were refused. */
export function partiesText(parties: readonly PartyJson[]): string {
  const rows = [
    ['', 'approved', 'new share', 'old epoch', 'next epoch'],
    ...parties.map(({ name, role, isNeeded, isHeard, takesPart, holds, hasClosed, hasBegun }) => [
      name,
      takesPart ? 'yes' : !isNeeded ? 'not needed' : isHeard ? 'no: members apply there' : 'no approval heard',
      role === 'leaves' ? '-' : holds || hasBegun ? 'on disk' : isHeard ? 'not yet' : 'unknown',
      role === 'new' ? '-' : hasClosed ? 'closed' : isHeard ? 'signs' : 'not heard',
      role === 'leaves' ? '-' : hasBegun ? 'signs' : isHeard ? 'not yet' : 'unknown',
    ]),
  ];
  return [...alignedLines(rows), ...parties.flatMap((party) => refusalLines(party, parties))].join('\n');
}

function refusalLines({ name, role, refusal }: PartyJson, parties: readonly PartyJson[]): string[] {
  if (refusal === undefined) return [];
  // A liar chooses some of these words. They must not look like a line of ours.
  const words = refusal.slice(0, REFUSAL_CHARACTERS_MAX).replace(/\p{C}/gu, '?');
  const another = `withdraw, and make another one ${role === 'stays' ? `with --remove ${name}` : `without ${name}`}`;
  // Nobody can withdraw after a closing. The closing of a further member takes the place of a bad one.
  const further =
    'start each old member that has not closed. If those are lost, you need quorumsign recover: see docs/members.md';
  const remedy = parties.some(({ hasClosed }) => hasClosed) ? further : another;
  return [
    `!! a message of ${name} was refused: ${words}`,
    `   Look at that machine. If the change stands still, ${remedy}.`,
  ];
}

export const ENDING = 'The change is over, but the disk is slow. The old shares are not destroyed yet.';

export function notDestroyedText({ notDestroyed }: MembersJson): string {
  return `This cosigner has left an epoch, but old shares are still on its disk: ${notDestroyed}. Fix the cause, and restart it`;
}

/** A cosigner is out when it has left the epoch, or has ended for that. */
export const OUT =
  'Over: this cosigner is out. It destroys its shares of the keys that were passed on, and ends. Read the last line of its log before you delete its home.';

/**
 * @param id - of the change that was followed
 * @param leaves - it takes this cosigner out
 * @param unreached - cosigners that leave, and were never heard
 */
export function endText(
  { epoch, epochName }: MembersJson,
  { id, leaves, unreached }: { readonly id: string; readonly leaves: boolean; readonly unreached: readonly string[] },
): string {
  if (leaves && epoch === 0) return OUT;
  if (epochName === '' || !id.startsWith(epochName)) {
    const by = epochName === '' ? '' : `, which change ${epochName.slice(0, ID_SHOWN)} began`;
    return `The change did not come about: this cosigner is in epoch ${epoch}${by}. See quorumsign members show`;
  }
  const rest =
    unreached.length === 0
      ? ''
      : `\n${unreached.join(', ')} was not reached, and still has its old share: destroy that disk when quorumsign keys show names every key on the members.`;
  return `Over: this cosigner is in epoch ${epoch}, and its old shares of the keys that were passed on are destroyed.${rest}`;
}

/** Operators read this before they approve a change. */
export function describeChange(id: string, change: EpochChange): string {
  const { epoch, members, fromMembers, threshold, fromThreshold } = change;
  const parts = members.map(({ name, identifier, address }) => {
    const before = fromMembers.find((member) => member.name === name);
    if (before === undefined) return `${name} (new, ${address})`;
    return before.identifier === identifier ? name : `${name} (with a new store, ${address})`;
  });
  const out = fromMembers.filter(({ name }) => !members.some((member) => member.name === name));
  const same = threshold === fromThreshold && members.length === fromMembers.length;
  const lines = [
    `change ${id.slice(0, ID_SHOWN)}, epoch ${epoch - 1} → ${epoch}${isRefresh(change) ? ': the same cosigners get new shares' : ''}`,
    `In: ${parts.join(', ')}.`,
    ...(out.length === 0 ? [] : [`Out: ${out.map(({ name }) => name).join(', ')}, for good.`]),
    `${threshold} of ${members.length} sign${same ? ', as before' : `; before ${fromThreshold} of ${fromMembers.length}`}.`,
  ];
  const chainIds = change.chains.map(({ chainId }) => withoutControls(chainId).replace(/\s/g, ' '));
  if (chainIds.length > 1) lines.push(`Keys passed on: ${chainIds.join(', ')}.`);
  for (const { name, identifier } of members)
    if (fromMembers.some((member) => member.name === name && member.identifier !== identifier))
      lines.push(`The old tls/ of ${name} stays valid. If it may be compromised, use --remove and a new name instead.`);
  if (threshold === members.length && threshold > 1) lines.push('If one of them stops, nothing is signed.');
  if (threshold === 1)
    lines.push(
      `!! ${members.map(({ name }) => name).join()} WILL HOLD THE WHOLE KEY, alone. A copy of its disk can sign, and if it stops, nothing is signed.`,
    );
  return lines.join('\n');
}

/** Whether only the shares are new. */
function isRefresh({ members, fromMembers, threshold, fromThreshold }: EpochChange): boolean {
  const key = (list: EpochChange['members']) => list.map(({ name, identifier }) => `${name} ${identifier}`).join();
  return threshold === fromThreshold && key(members) === key(fromMembers);
}
