/** The state of a store in which an epoch has just begun. */

import { compareHrs, isNextKeyId } from '@quorumsign/sign-state';
import { Admission, type ChangeRecord, type StorePosition } from '../gen/cosigner/cosigner.js';
import { type Epoch, NO_EPOCH } from '../signing/epoch.js';
import { impossible } from '../signing/errors.js';
import { resetNumberOf } from '../signing/resets/chain-resets.js';
import { neverSignedBudget, timeOf } from '../signing/signer/chain-heights.js';
import { beginBudget } from '../signing/signer/height-budget.js';
import type { HeightBudget, RestoredStore } from '../signing/storage/records.js';
import type { NextEpoch } from './ceremony/ceremony-deps.js';

/**
 * The log begins anew. The marks stay, or rise to those with which the epoch begins. The reported
 * positions of the stores of the others are remembered: only the store that a member began with can
 * take part.
 *
 * @param self - this cosigner's name, and its clock
 */
export function atEpoch(
  { shareSet, record, marks: carried, resets, peerStores, chainRecords, wasRecovered }: NextEpoch,
  { name, wallMs }: { readonly name: string; readonly wallMs: number },
  old: RestoredStore,
): RestoredStore {
  const { epoch, members, chains } = shareSet;
  const keepsResetNumber = (chainId: string): boolean =>
    resetNumberOf(old, chainId) === resetNumberOf({ resets }, chainId);
  const kept = old.marks.filter(({ chainId }) => keepsResetNumber(chainId));
  const marks = new Map([...kept, ...carried].map((mark) => [mark.chainId, mark]));
  for (const mark of kept)
    if (compareHrs(marks.get(mark.chainId) ?? mark, mark) < 0)
      throw impossible(`the mark of ${mark.chainId} would fall in the next epoch`);
  const heights = new Map<string, HeightBudget>([...old.heights].filter(([chainId]) => keepsResetNumber(chainId)));
  for (const { chainId } of chains) {
    const known = heights.get(chainId);
    if ((known !== undefined && known.timeMs > 0) || isNextKeyId(chainId)) continue;
    // A member that is new, or took the key for unused, learns from the marks how high a chain is. A mark
    // may be weeks old, so the time of its message counts. A floor does not say where the chain is.
    const mark = marks.get(chainId);
    if (mark === undefined && old.epoch.number === 0) heights.set(chainId, known ?? neverSignedBudget(wallMs));
    else if (mark?.signBytes !== undefined)
      heights.set(chainId, beginBudget(mark.height, timeOf(mark.signBytes, wallMs)));
  }
  const others = members.filter((member) => member.name !== name);
  const stores = others.flatMap((member): [string, StorePosition][] => {
    const store = peerStores.get(member.name);
    return store === undefined ? [] : [[member.name, store]];
  });
  const restored: RestoredStore = {
    ...newEpoch(epoch, new Map(stores)),
    begunMs: wallMs,
    marks: [...marks.values()],
    heights,
    changes: record,
    resets: resets.size === 0 ? undefined : resets,
    chainRecords,
    wasRecovered,
  };
  return restored;
}

/** The state of a store that leaves its epoch and is in none then. */
export function atNoEpoch(
  changes: ChangeRecord,
  { marks, heights, resets, chainRecords, wasRecovered }: RestoredStore,
): RestoredStore {
  return { ...newEpoch(NO_EPOCH, new Map()), begunMs: 0, marks, heights, changes, resets, chainRecords, wasRecovered };
}

function newEpoch(
  epoch: Epoch,
  peerStores: ReadonlyMap<string, StorePosition>,
): Omit<RestoredStore, 'begunMs' | 'marks' | 'heights' | 'changes'> {
  const raft = { hardState: { term: 0n, vote: undefined, commit: 0n }, entries: [], snapshot: undefined };
  return { epoch, raft, peerStores, admission: Admission.ADMITTED, refusal: '', lost: [], closedFor: '' };
}
