/**
 * Checks whether the public part of a share fits its epoch: the same cosigners and the same
 * threshold.
 */

import type { KeyShareSet } from '@quorumsign/core';
import type { GroupPublic } from '@quorumsign/frost';

/** @returns undefined if they agree, otherwise what was expected and found */
export function groupProblem(
  { members, threshold }: Pick<KeyShareSet, 'members' | 'threshold'>,
  chainId: string,
  group: GroupPublic,
): string | undefined {
  if (group.threshold !== threshold) {
    return `chain ${chainId}: quorumsign.yaml says threshold ${threshold}, but the shares have threshold ${group.threshold}; another threshold is a change of epoch: quorumsign members change`;
  }
  const expected = members.map(({ identifier }) => identifier).sort((a, b) => a - b);
  if (expected.join() === group.identifiers.join()) return undefined;
  return `chain ${chainId}: the cosigners have the ids ${expected.join(', ')}, but the shares are for ${group.identifiers.join(', ')}; check cosigners[].id`;
}
