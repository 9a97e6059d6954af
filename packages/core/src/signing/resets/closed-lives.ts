/**
 * The lives of chains in a closing. The ordinary marks of a closing are always those of the first
 * life, because stored closings are signed and have that layout. The marks of later lives stand beside them.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import type { ClosedLives } from '../../gen/cosigner/cosigner.js';
import { PeerInputError } from '../errors.js';
import { markFromPeer, reportedMark } from '../wire/reported-mark.js';
import { isNear, type Lives, lifeOf, marksByLife } from './chain-lives.js';

/** What a closing says of a chain that was reset. */
export interface LaterLives {
  /** The life in which the member signed. */
  readonly life: number;
  /** By life, without the first one. */
  readonly marks: ReadonlyMap<number, MarkRecord>;
}

/** @returns undefined if none of these chains was reset */
export function closedLives(
  store: { readonly marks: readonly MarkRecord[]; readonly lives?: Lives | undefined },
  chainIds: readonly string[],
): ClosedLives | undefined {
  const chains = chainIds
    .filter((chainId) => store.lives?.has(chainId))
    .map((chainId) => ({
      chainId,
      life: lifeOf(store, chainId),
      marks: [...marksByLife(store, chainId)].flatMap(([life, mark]) =>
        life === 0 ? [] : { life, mark: reportedMark(bareUnless(life === lifeOf(store, chainId), mark), true) },
      ),
    }));
  return chains.length === 0 ? undefined : { chains };
}

/** Without its bytes a mark is short, and forbids its own height, round and step too. */
export function bareUnless(keepsBytes: boolean, mark: MarkRecord): MarkRecord {
  return keepsBytes ? mark : { ...mark, signBytes: undefined };
}

/** @returns by chain @throws PeerInputError `MARK_REFUSED` */
export function readClosedLives(closed: ClosedLives | undefined): Map<string, LaterLives> {
  return new Map(
    (closed?.chains ?? []).map(({ chainId, life, marks }) => {
      const read = marks.map(({ life: of, mark }): [number, MarkRecord] => {
        if (mark?.chainId === chainId && of > 0 && isNear(life, of)) return [of, markFromPeer(mark)];
        const problem = `a closing has a mark for reset number ${of} that no cosigner can have`;
        throw new PeerInputError({ code: 'MARK_REFUSED', problem });
      });
      return [chainId, { life, marks: new Map(read) }];
    }),
  );
}
