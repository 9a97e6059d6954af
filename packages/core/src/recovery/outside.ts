/**
 * Whether another epoch could sign beside the recovered one. An epoch can sign if as many of its
 * machines come back as its threshold says. So the operator must be able to say that enough of them
 * never will.
 */

import { safetyMargin } from '../signing/safety-margin.js';
import type { Attendance } from './attendance.js';
import { distinct } from './lists.js';
import type { RecoveryRefusal } from './outcome.js';
import type { KnownEpoch, RecoveryInput } from './types.js';

/** @returns a refusal, or the cosigners on whose disks it depends; none: no other epoch can sign */
export function judgeOutside(
  { answers: { destroyed, lost, restored } }: RecoveryInput,
  { whereIs, takers }: Attendance,
  counted: readonly KnownEpoch[],
): RecoveryRefusal | string[] {
  const asked: string[] = [];
  for (const of of counted) {
    const { epoch, threshold } = of;
    const at = (where: string) => of.members.flatMap((member) => (whereIs(member, of) === where ? member.name : []));
    const bystanders = at('bystander');
    const unseen = at('unseen').filter((name) => !destroyed.includes(name));
    // A liar signs with them too, wherever its own machine is.
    const margin = safetyMargin(threshold, of.members.length);
    const atLeast = bystanders.length + unseen.length + margin - threshold + 1;
    if (atLeast <= 0) continue;
    const open = unseen.filter((name) => !lost.includes(name) && !restored.includes(name));
    const members = of.members.map(({ name }) => name);
    const outside = members.filter((name) => bystanders.includes(name) || unseen.includes(name));
    if (open.length < atLeast)
      return { kind: 'quorum-outside', epoch, threshold, members, margin, outside, bystanders, takers, atLeast };
    asked.push(...open);
  }
  return distinct(asked).sort();
}

/** Whether the homes that are here, and would keep their stores, could sign without any other. */
export function bystandersSuffice({ whereIs }: Attendance, counted: readonly KnownEpoch[]): boolean {
  return counted.some((of) => {
    const bystanders = of.members.filter((member) => whereIs(member, of) === 'bystander');
    return bystanders.length + safetyMargin(of.threshold, of.members.length) >= of.threshold;
  });
}
