/** Decides whether this cosigner can take part in a change that its operator authorises. */

import { type Frost, FrostError } from '@quorumsign/frost';
import type { KeyShareSet } from '../../signing/types.js';
import { type NamedChange, partiesOf, problemAfter, problemOf, resharingPlan } from '../planning/epoch-change.js';

export interface Authorising {
  readonly name: string;
  readonly cluster: string;
  readonly frost: Frost;
  /** The key share set of the current epoch; undefined: this cosigner is in none. */
  readonly shareSet: KeyShareSet | undefined;
  /** The change with which this cosigner has agreed to end the current epoch; empty: none. */
  readonly endsWith: string;
  /** Number of the last epoch that this cosigner has left for none; 0: it has not. */
  readonly left: number;
  /** This cosigner has dropped this change, after others from the same epoch. */
  readonly isGivenUp: boolean;
  /** Another change that is not over. */
  readonly underWay: NamedChange | undefined;
}

/** @returns why it cannot, for the operator; undefined: it can */
export function problemOfAuthorisation({ change, id }: NamedChange, at: Authorising): string | undefined {
  const { name, cluster, frost, shareSet, endsWith, left, underWay } = at;
  if (change.cluster !== cluster) return `this change is for cluster ${change.cluster}, not for ${cluster}`;
  if (at.isGivenUp) return 'this change was given up, and others have followed it; make another one';
  if (underWay !== undefined)
    return `a change to epoch ${underWay.change.epoch} is under way; wait until it is over, or withdraw from it first`;
  const problem = problemOf(change) ?? (shareSet && problemAfter(change, shareSet));
  if (problem !== undefined) return problem;
  if (endsWith !== '' && endsWith !== id)
    return `this epoch ends with another change, ${endsWith.slice(0, 16)}; make a change from the next one`;
  if (change.epoch <= left + 1)
    return `epoch ${left} is over, and this cosigner has left it, so epoch ${change.epoch} cannot begin from there; make a change from the latest epoch`;
  if (!isParty({ change }, name)) return `${name} is in neither epoch of this change: it has no part in it`;
  // Then the change has this cosigner's own key share sets, which were checked when they were read.
  if (shareSet !== undefined) return undefined;
  try {
    for (const chain of change.chains) frost.checkGroup(resharingPlan(change, chain).group);
  } catch (error) {
    if (!(error instanceof FrostError)) throw error;
    return `the key share set that ends: ${error.message}`;
  }
  return undefined;
}

export function isParty({ change }: Pick<NamedChange, 'change'>, name: string): boolean {
  return partiesOf(change).some((party) => party.name === name);
}
