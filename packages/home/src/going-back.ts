/**
 * What keeps release 0.3.0 from starting on a home (`docs/operation/stopping-and-upgrading.md`).
 *
 * Every release refuses keys and records that it
 * does not know. An operator who goes further back gets the notes of each release on the way.
 */

import { stat } from 'node:fs/promises';
import { foldRecords } from '@quorumsign/cosigner';
import { readStore } from '@quorumsign/store';
import type { Config } from './config/schema.js';
import { homePaths } from './home-paths.js';

/**
 * The settings that release 0.3.0 does not know, each with the places where it is set. A
 * test compares the names with the settings of that release.
 */
export const NEW_SETTINGS: Readonly<Record<string, (config: Config) => readonly string[]>> = {
  notify: ({ notify }) => (notify === undefined ? [] : ['notify']),
  'chains.nodes.relay': ({ chains }) =>
    chains.flatMap(({ chainId, nodes }) =>
      nodes.some((node) => 'relay' in node) ? `nodes[].relay of ${chainId}` : [],
    ),
};

/** A fresh install gets these notes too, and has nothing to do about them. */
const IF_DOWNGRADING: string = 'This matters only if you downgrade';

const PREVIOUS_RELEASE: string = '0.3.0';

/** The most chains that release 0.3.0 starts with. */
const RELEASED_CHAINS_MAX = 256;

/** A sentence if this number of chains is too high for release 0.3.0, and the one before was not. */
export function chainCountNotes(chains: number, before = 0): string[] {
  if (chains <= RELEASED_CHAINS_MAX || before > RELEASED_CHAINS_MAX) return [];
  return [
    `${IF_DOWNGRADING}, or a cosigner is not upgraded yet: release ${PREVIOUS_RELEASE} does not start with more than ${RELEASED_CHAINS_MAX} chains. With ${chains} you cannot go back to it`,
  ];
}

/**
 * One sentence for all new settings in use, however many chains have them.
 *
 * @param before - a configuration whose settings the operator was told of already
 */
export function newSettingNotes(config: Config, before?: Config): string[] {
  const inUse = (of: Config) => Object.values(NEW_SETTINGS).flatMap((places) => places(of));
  const told = before === undefined ? [] : inUse(before);
  const places = inUse(config).filter((place) => !told.includes(place));
  const note = `${IF_DOWNGRADING}: release ${PREVIOUS_RELEASE} does not start with ${places.join(', ')} in quorumsign.yaml`;
  const notes = places.length === 0 ? [] : [note];
  return [...notes, ...chainCountNotes(config.chains.length, before?.chains.length)];
}

/**
 * A sentence if only release 3d3ecd5 has run on this home. That release kept no history and no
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
