/**
 * The resets of chains in a closing. The ordinary marks of a closing are always those of the first
 * reset number, because stored closings are signed and have that layout. The marks of later reset numbers stand beside them.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { ClosedLives } from '../../gen/cosigner/cosigner.js';
import { badInput } from '../errors.js';
import { markFromPeer, reportedMark } from '../wire/reported-mark.js';
import { isNear, marksByResetNumber, type ResetsByChain, resetNumberOf } from './chain-resets.js';

/** What a closing says of a chain that was reset. */
export interface LaterResets {
  /** The reset number under which the member signed. */
  readonly resetNumber: number;
  /** By reset number, without the first one. */
  readonly marks: ReadonlyMap<number, MarkRecord>;
}

/** @returns undefined if none of these chains was reset */
export function closedResets(
  store: { readonly marks: readonly MarkRecord[]; readonly resets?: ResetsByChain | undefined },
  chainIds: readonly string[],
): ClosedLives | undefined {
  const chains = chainIds
    .filter((chainId) => store.resets?.has(chainId))
    .map((chainId) => ({
      chainId,
      life: resetNumberOf(store, chainId),
      marks: [...marksByResetNumber(store, chainId)].flatMap(([resetNumber, mark]) =>
        resetNumber === 0
          ? []
          : {
              life: resetNumber,
              mark: reportedMark(bareUnless(resetNumber === resetNumberOf(store, chainId), mark), true),
            },
      ),
    }));
  return chains.length === 0 ? undefined : { chains };
}

/** Without its bytes a mark is short, and forbids its own height, round and step too. */
export function bareUnless(keepsBytes: boolean, mark: MarkRecord): MarkRecord {
  return keepsBytes ? mark : { ...mark, signBytes: undefined };
}

/** @returns by chain @throws Problem `MARK_REFUSED` */
export function readClosedResets(closed: ClosedLives | undefined): Map<string, LaterResets> {
  return new Map(
    (closed?.chains ?? []).map(({ chainId, life: resetNumber, marks }) => {
      const read = marks.map(({ life: of, mark }): [number, MarkRecord] => {
        if (mark?.chainId === chainId && of > 0 && isNear(resetNumber, of)) return [of, markFromPeer(mark)];
        const problem = `a closing has a mark for reset number ${of} that no cosigner can have`;
        throw badInput('MARK_REFUSED', problem);
      });
      return [chainId, { resetNumber, marks: new Map(read) }];
    }),
  );
}
