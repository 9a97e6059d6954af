/** How far each party of a change is, for operators. */

import { isRenewed, partiesOf } from '../planning/epoch-change.js';
import type { CeremonyContext } from './ceremony-state.js';

export interface PartyProgress {
  readonly name: string;
  readonly address: string;
  readonly role: 'stays' | 'new' | 'leaves';
  /** The change needs its yes. */
  readonly isNeeded: boolean;
  /** Connected, and heard about this change. */
  readonly isHeard: boolean;
  /** Its operator has authorised the change. */
  readonly takesPart: boolean;
  /** It has its new shares on disk. */
  readonly holds: boolean;
  /** It releases no share of the old epoch any more. */
  readonly hasClosed: boolean;
  readonly hasBegun: boolean;
  /** Why this cosigner has refused a message of it. It may have words of the party. */
  readonly refusal: string | undefined;
}

/** @param self - this cosigner, and what it holds */
export function progressOf(
  { named: { change }, peers, closings, record, isBegun }: CeremonyContext,
  self: { readonly name: string; readonly holds: boolean },
): PartyProgress[] {
  return partiesOf(change).map(({ name, address }) => {
    const [before, after] = [change.fromMembers, change.members].map((list) => list.find((each) => each.name === name));
    const isSelf = name === self.name;
    const state = peers.of(name);
    return {
      name,
      address,
      role: after === undefined ? 'leaves' : before === undefined || isRenewed(change, name) ? 'new' : 'stays',
      isNeeded: after !== undefined || change.dealers.includes(name),
      isHeard: isSelf || state !== undefined,
      takesPart: isSelf ? record().authorised : state?.takesPart === true,
      holds: isSelf ? self.holds : state?.holds !== undefined,
      hasClosed: before !== undefined && closings.members.includes(before.identifier),
      hasBegun: isSelf ? isBegun() : peers.begun.has(name),
      refusal: peers.refusalOf(name),
    };
  });
}
