/**
 * How typed floors pass to the next epoch. The rule of `carried-marks.ts` runs twice: over the marks,
 * and over what the floors cover. The second result is above every old vote, so a mistyped floor can
 * still be corrected down to it.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import { highestOf } from '../../signing/holds/agreement.js';
import type { MemberMark } from '../../signing/holds/claims.js';
import { layered, sureMark, typedFloors } from '../../signing/holds/floors.js';
import { isAbove } from '../../signing/is-above.js';
import { type ChainRecord, NO_RECORD, recordUnder } from '../../signing/storage/chain-record.js';
import { type Carrying, markOfOther, tooHigh } from './carried-marks.js';
import type { VerifiedClosing } from './closings.js';

export interface ClosedChain {
  readonly chainId: string;
  readonly resetNumber: number;
  /** The member stays, and as many must sign as before. */
  readonly keepsOwnFloors: boolean;
  /** With their marks under that reset number. */
  readonly closings: readonly VerifiedClosing[];
}

/**
 * A floor in a member's file does not spread to the members that stay, or a scheduled refresh would let
 * one typo stop the cluster. New members take it, unless it is so far off that they would doubt the
 * whole closing, and wait for good in an epoch that is closed.
 */
export function withoutFileFloors(chain: ClosedChain, carrying: Carrying): VerifiedClosing[] {
  const local = chain.keepsOwnFloors ? chain.closings : tooHigh(chain.chainId, chain.closings, carrying);
  return chain.closings.map((closing) => {
    const { covers, resumed } = recordOf(closing, chain);
    return covers && local.includes(closing) ? withMark(closing, chain, highestOf([covers.mark, resumed])) : closing;
  });
}

/** @param mark - with which the member begins */
export function coversToBegin(
  chain: ClosedChain,
  { mark, own }: { readonly mark: MarkRecord | undefined; readonly own: MemberMark },
  carrying: Pick<Carrying, 'threshold' | 'margin' | 'wallMs'>,
): ChainRecord['covers'] {
  const { chainId, closings } = chain;
  const markOf = (closing: VerifiedClosing): MemberMark => ({
    mark: closing.marks.get(chainId),
    covers: recordOf(closing, chain).covers,
  });
  const floors = [own, ...closings.map(markOf)].flatMap(typedFloors).filter((each) => !isAbove(each, mark));
  if (floors.every((each) => isAbove(mark, each))) return undefined;
  const covered = closings.map((closing) => withMark(closing, chain, sureMark(markOf(closing))));
  return layered(markOfOther(chainId, covered, { ...carrying, own: sureMark(own) }), floors).covers;
}

function recordOf({ records }: VerifiedClosing, { chainId, resetNumber }: ClosedChain): ChainRecord {
  return recordUnder(records?.get(chainId) ?? NO_RECORD, resetNumber);
}

function withMark(closing: VerifiedClosing, { chainId }: ClosedChain, mark: MarkRecord | undefined): VerifiedClosing {
  return { ...closing, marks: new Map(mark === undefined ? [] : [[chainId, mark]]) };
}
