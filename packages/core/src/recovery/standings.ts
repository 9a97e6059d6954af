/**
 * What a home knows of a chain beside its votes: its resets, its hold and its keys. A backup has this
 * too. A chain that was never reset or held has no standing, so most homes need no newer format.
 */

import { equalBytes, nextKeyId } from '@quorumsign/sign-state';
import { FIRST_LIFE } from '../signing/resets/chain-lives.js';
import { recordInLife, sentPrecommit } from '../signing/storage/chain-record.js';
import type { RestoredStore } from '../signing/storage/records.js';
import { distinct, sortedBy } from './lists.js';
import type { ChainStanding, HomeContents, KnownShares } from './types.js';

export const PLAIN: Omit<ChainStanding, 'chainId'> = { life: 0, resetMs: 0, earlier: [], number: 0 };

type Sources = Pick<HomeContents, 'stores' | 'backedUp' | 'standBy'> & Partial<Pick<HomeContents, 'shareSets'>>;

/** For each chain the newest source counts. Without `shareSets`, keys are left out. */
export function standingsOf({ stores, backedUp = [], standBy = [], shareSets }: Sources): ChainStanding[] {
  const newestFirst = stores
    .toReversed()
    .sort((a, b) => Number(b.isCurrent) - Number(a.isCurrent) || b.state.epoch.number - a.state.epoch.number);
  const all = [
    ...newestFirst.flatMap(({ state }) => chainsIn(state).map((chainId) => inStore(state, chainId, shareSets))),
    ...backedUp,
    ...standBy.map((chainId): ChainStanding => ({ ...PLAIN, chainId, hold: 'new' })),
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

function chainsIn({ marks, lives, chainRecords }: RestoredStore): string[] {
  return distinct([...marks.map(({ chainId }) => chainId), ...(lives?.keys() ?? []), ...(chainRecords?.keys() ?? [])]);
}

function inStore(state: RestoredStore, chainId: string, shareSets: Sources['shareSets']): ChainStanding {
  const { life, resetMs, others } = state.lives?.get(chainId) ?? FIRST_LIFE;
  const earlier = [...others].flatMap(([of, { height }]) => (of < life ? { life: of, height } : []));
  const lives = { ...PLAIN, chainId, life, resetMs, earlier };
  const stored = state.chainRecords?.get(chainId);
  if (stored === undefined) return lives;
  const { hold, number, foreign, isEveryKey, withdrawn, entry, keys, isUntried } = recordInLife(stored, life);
  const [key] = keys;
  const [shared = new Uint8Array()] = sharedKeys(shareSets ?? [], chainId);
  const isOtherKey = shareSets !== undefined && key !== undefined && !isUntried && !equalBytes(key, shared);
  return {
    ...lives,
    hold,
    number,
    foreign: foreign && sentPrecommit(foreign),
    isEveryKey: isEveryKey || undefined,
    withdrawn: withdrawn.length > 0 ? withdrawn : undefined,
    isGone: entry === 'gone' || undefined,
    keys: isOtherKey ? keys : undefined,
  };
}

function isPlain({ life, number, hold, foreign, withdrawn, isGone, keys }: ChainStanding): boolean {
  return life === 0 && number === 0 && (hold ?? foreign ?? withdrawn ?? isGone ?? keys) === undefined;
}
