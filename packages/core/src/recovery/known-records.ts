/**
 * What a home knows of a chain beside its votes: its resets, its hold and its keys. A backup has this
 * too. A chain that was never reset or held has no record here, so most homes need no newer format.
 */

import { equalBytes, nextKeyId } from '@quorumsign/sign-state';
import { NEVER_RESET } from '../signing/resets/chain-resets.js';
import { recordUnder, sentPrecommit } from '../signing/storage/chain-record.js';
import type { RestoredStore } from '../signing/storage/records.js';
import { distinct, sortedBy } from './lists.js';
import type { HomeContents, KnownRecord, KnownShares } from './types.js';

export const PLAIN: Omit<KnownRecord, 'chainId'> = { resetNumber: 0, resetMs: 0, earlier: [], number: 0 };

type Sources = Pick<HomeContents, 'stores' | 'backedUp' | 'standBy'> & Partial<Pick<HomeContents, 'shareSets'>>;

/** For each chain the newest source counts. Without `shareSets`, keys are left out. */
export function knownRecordsOf({ stores, backedUp = [], standBy = [], shareSets }: Sources): KnownRecord[] {
  const newestFirst = stores
    .toReversed()
    .sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent) || b.state.epoch.number - a.state.epoch.number);
  const all = [
    ...newestFirst.flatMap(({ state }) => chainsIn(state).map((chainId) => inStore(state, chainId, shareSets))),
    ...backedUp,
    ...standBy.map((chainId): KnownRecord => ({ ...PLAIN, chainId, hold: 'new' })),
  ];
  // Beside a `standBy` that is left over, it is news that a chain is signed.
  const told = distinct(all, ({ chainId }) => chainId).filter(
    (each) => !isPlain(each) || standBy.includes(each.chainId),
  );
  return sortedBy(told, ({ chainId }) => chainId);
}

/** The key of a chain and then its next one, in the latest epoch that has it. */
export function sharedKeys(shareSets: readonly KnownShares[], chainId: string): Uint8Array[] {
  const latest = shareSets
    .toSorted((a, b) => b.epoch.number - a.epoch.number)
    .find(({ chains }) => chains.some((each) => each.chainId === chainId));
  return [chainId, nextKeyId(chainId)].flatMap((id) => latest?.chains.find((each) => each.chainId === id)?.key ?? []);
}

function chainsIn({ marks, resets, chainRecords }: RestoredStore): string[] {
  return distinct([...marks.map(({ chainId }) => chainId), ...(resets?.keys() ?? []), ...(chainRecords?.keys() ?? [])]);
}

function inStore(state: RestoredStore, chainId: string, shareSets: Sources['shareSets']): KnownRecord {
  const { resetNumber, resetMs, others } = state.resets?.get(chainId) ?? NEVER_RESET;
  const earlier = [...others].flatMap(([of, { height }]) => (of < resetNumber ? { resetNumber: of, height } : []));
  const resets = { ...PLAIN, chainId, resetNumber, resetMs, earlier };
  const stored = state.chainRecords?.get(chainId);
  if (stored === undefined) return resets;
  const record = recordUnder(stored, resetNumber);
  const { hold, number, provenVote, isEveryKey, correctedFloors, entry, keys, isUntried } = record;
  const [key] = keys;
  const [shared = new Uint8Array()] = sharedKeys(shareSets ?? [], chainId);
  const isOtherKey = shareSets !== undefined && key !== undefined && !isUntried && !equalBytes(key, shared);
  return {
    ...resets,
    hold,
    number,
    provenVote: provenVote && sentPrecommit(provenVote),
    isEveryKey: isEveryKey || undefined,
    correctedFloors: correctedFloors.length > 0 ? correctedFloors : undefined,
    isGone: entry === 'gone' || undefined,
    keys: isOtherKey ? keys : undefined,
  };
}

function isPlain({ resetNumber, number, hold, provenVote, correctedFloors, isGone, keys }: KnownRecord): boolean {
  return resetNumber === 0 && number === 0 && (hold ?? provenVote ?? correctedFloors ?? isGone ?? keys) === undefined;
}
