/**
 * What keeps an older release from starting on a home (`docs/operation/stopping-and-upgrading.md`).
 *
 * This release writes nothing by itself that the previous one cannot read. Only a new setting or a
 * `state reset` stands in the way, because every release refuses keys and records that it does not know.
 */

import { stat } from 'node:fs/promises';
import { foldRecords, type RestoredStore } from '@quorumsign/cosigner';
import { readStore } from '@quorumsign/store';
import type { Config } from './config/schema.js';
import { homePaths } from './home-paths.js';

/**
 * The settings that the previous release does not know, each with the places where it is set. A
 * test compares the names with the settings of that release.
 */
export const NEW_SETTINGS: Readonly<Record<string, (config: Config) => readonly string[]>> = {
  version: ({ version }) => (version === undefined ? [] : ['the key version']),
  'audit.megabytesPerChain': ({ audit }) => (audit.megabytesPerChain === undefined ? [] : ['audit.megabytesPerChain']),
  'audit.redis.certificateFile': ({ audit }) =>
    audit.redis?.certificateFile === undefined ? [] : ['certificateFile and keyFile of audit.redis'],
  'audit.redis.keyFile': () => [],
  backup: ({ backup }) => (backup === undefined ? [] : ['the setting backup']),
  // The sentence about `backup` covers these.
  'backup.directory': () => [],
  'backup.required': () => [],
  'keys.passphraseCommand': ({ keys }) => (keys.passphraseCommand === undefined ? [] : ['keys.passphraseCommand']),
  'chains.rpc': ({ chains }) => chains.flatMap(({ chainId, rpc }) => (rpc === undefined ? [] : `rpc of ${chainId}`)),
  // The sentence about `rpc` covers these.
  'chains.rpc.url': () => [],
  'chains.rpc.caFile': () => [],
  'chains.rpc.headersFile': () => [],
  'chains.rpc.passwordFile': () => [],
  'chains.standBy': ({ chains }) =>
    chains.flatMap(({ chainId, standBy }) => (standBy === undefined ? [] : `standBy of ${chainId}`)),
  'chains.nextKey': ({ chains }) =>
    chains.flatMap(({ chainId, nextKey }) => (nextKey === undefined ? [] : `nextKey of ${chainId}`)),
  'chains.silenceAfter': ({ chains }) =>
    chains.flatMap(({ chainId, silenceAfter }) => (silenceAfter === undefined ? [] : `silenceAfter of ${chainId}`)),
};

/** A fresh install gets these notes too, and has nothing to do about them. */
const IF_DOWNGRADING: string = 'This matters only if you downgrade';

/** The most chains that the previous release starts with. */
const RELEASED_CHAINS_MAX = 32;

/** A sentence if this number of chains is too high for the previous release, and the one before was not. */
export function chainCountNotes(chains: number, before = 0): string[] {
  if (chains <= RELEASED_CHAINS_MAX || before > RELEASED_CHAINS_MAX) return [];
  return [
    `${IF_DOWNGRADING}, or a cosigner is not upgraded yet: release 0.1.0 does not start with more than ${RELEASED_CHAINS_MAX} chains. With ${chains} you cannot go back to it`,
  ];
}

/**
 * One sentence for each new setting in use.
 *
 * @param before - a configuration whose settings the operator was told of already
 */
export function newSettingNotes(config: Config, before?: Config): string[] {
  const inUse = (of: Config) => Object.values(NEW_SETTINGS).flatMap((places) => places(of));
  const told = before === undefined ? [] : inUse(before);
  const notes = inUse(config)
    .filter((place) => !told.includes(place))
    .map((place) => `${IF_DOWNGRADING}: release 0.1.0 does not start with ${place} in quorumsign.yaml`);
  return [...notes, ...chainCountNotes(config.chains.length, before?.chains.length)];
}

/**
 * A sentence if only the first release has run on this home. That release kept no history and no
 * height budgets, and it refuses a store that has one.
 *
 * @throws StoreError, StoreContentError
 */
export async function firstReleaseNotes(home: string): Promise<string[]> {
  const { store, history } = homePaths(home);
  if ((await stat(history).catch(() => undefined)) !== undefined) return [];
  const { heights, raft } = foldRecords((await readStore(store)).records);
  if (heights.size > 0 || (raft.hardState?.term ?? 0n) === 0n) return [];
  return [
    'This home was last used by the first release (commit 3d3ecd5). That program cannot start on it again once this one has run',
  ];
}

/** A sentence if the previous release can open this store, because it cannot after a `state reset`. */
export function resetNotes({ lives }: Pick<RestoredStore, 'lives'>): string[] {
  if (lives !== undefined) return [];
  return [
    'After this reset, release 0.1.0 (commit 23270f7) cannot open this store any more. The same holds for each cosigner that runs this release in a later change of the members. Upgrade every cosigner before you reset it',
  ];
}
