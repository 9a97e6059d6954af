/** Says in words what a change of epoch does. Operators read this before they authorise it. */

import type { EpochChange } from '@quorumsign/core';
import { withoutControls } from '../../context.js';

/** So much of a change's id is shown and typed. */
export const ID_SHOWN = 8;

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
