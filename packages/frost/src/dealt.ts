/**
 * What a dealer gives a holder: commitments to a polynomial, and the polynomial's value for the
 * holder. A resharing and the generation of a key check and add them up in the same way.
 */

import { FrostError } from './errors.js';
import { checkGroup, checkShare, evaluate, type GroupPublic } from './group.js';
import { equal, isCanonicalScalar, isZero } from './scalar.js';
import { SigningShare } from './signing-share.js';
import type { Sodium } from './sodium.js';

export interface Dealt {
  /** 32 bytes each, the lowest coefficient first. */
  readonly commitments: readonly Uint8Array[];
  /** Secret, 32 bytes little-endian. */
  readonly subShare: Uint8Array;
}

/**
 * @returns undefined for one valid point for each coefficient of a polynomial of degree threshold −
 *   1
 */
export function commitmentsProblem(
  sodium: Sodium,
  threshold: number,
  commitments: readonly Uint8Array[],
): string | undefined {
  // Not one more, because the number of commitments fixes the threshold.
  if (commitments.length !== threshold) return `expected ${threshold} commitments, found ${commitments.length}`;
  const malformed = commitments.findIndex((point) => !sodium.isValidPoint(point));
  return malformed < 0
    ? undefined
    : `expected commitment ${malformed} to be a canonical point of prime order, found something else`;
}

/** @param dealt - with commitments that were checked before */
export function subShareProblem(sodium: Sodium, { commitments, subShare }: Dealt, holder: number): string | undefined {
  if (!isCanonicalScalar(subShare) || isZero(subShare))
    return 'expected a sub-share that is a canonical scalar and not zero, found something else';
  return equal(sodium.multiplyBase(subShare), evaluate(sodium, commitments, holder))
    ? undefined
    : `expected the sub-share of holder ${holder} to lie on the committed polynomial, found it beside`;
}

/**
 * Adds up what all dealers gave one holder, and checks the sum.
 *
 * @param of - the new group; without a key, it is what the dealers chose together
 * @throws FrostError `SCALAR_MALFORMED` if the share is zero, `POINT_MALFORMED` if another holder's
 *   share or a coefficient is zero; `GROUP_INVALID` if the sum is another key than expected
 */
export function addUp(
  sodium: Sodium,
  of: Pick<GroupPublic, 'epoch' | 'threshold' | 'identifiers'> & { readonly groupKey: Uint8Array | undefined },
  holder: number,
  dealt: readonly Dealt[],
): { group: GroupPublic; share: SigningShare } {
  const { epoch, threshold, identifiers } = of;
  const [first = [], ...others] = dealt.map(({ commitments }) => commitments);
  const commitments = others.reduce<readonly Uint8Array[]>(
    (sums, next) => sums.map((sum, power) => sodium.addPoints(sum, next[power] ?? new Uint8Array())),
    first.map((point) => point.slice()),
  );
  const group = {
    epoch,
    threshold,
    identifiers: [...identifiers],
    groupKey: (of.groupKey ?? commitments[0] ?? new Uint8Array()).slice(),
    commitments,
    verificationShares: new Map(identifiers.map((each) => [each, evaluate(sodium, commitments, each)])),
  };
  const secret = sumOfSubShares(sodium, dealt);
  const share = new SigningShare(holder, epoch, secret);
  try {
    if (isZero(secret))
      throw new FrostError({ code: 'SCALAR_MALFORMED', what: 'new signing share (zero)', culprit: undefined });
    // The checks of what each dealer gave already imply this. It is checked all the same.
    checkGroup(sodium, group);
    checkShare(sodium, share, group);
  } catch (error) {
    share.destroy();
    throw error;
  }
  return { group, share };
}

/** Secret. Intermediate results are wiped. */
function sumOfSubShares(sodium: Sodium, dealt: readonly Dealt[]): Uint8Array {
  let sum: Uint8Array = new Uint8Array(32);
  for (const { subShare } of dealt) {
    const next = sodium.addScalars(sum, subShare);
    sum.fill(0);
    sum = next;
  }
  return sum;
}
