/**
 * The reset numbers and holds in a backup. They are part of `backup.json`, which a restore leaves in
 * the home. Only a recovery reads them there, for the chains that no store of the home knows.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { assertKnownVersion, FORMATS, Problem, versionKey } from '@quorumsign/base';
import { type ChainStanding, decodeStandings, encodeStandings, standingsOf } from '@quorumsign/core';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { chainsIn } from '../migrate/backup-manifest.js';
import { readOldStore } from '../recovery/old-stores.js';
import { readTextFile } from '../text-file.js';
import { MANIFEST_FILE } from './contents.js';

/** The names of all files and the standings of all chains need less than half of this. */
const MANIFEST_BYTES_MAX = 8 * 1024 * 1024;
/** A running cosigner may replace a file of its store during a reading. */
const READINGS_MAX = 3;

/** The part of `backup.json`. */
export function manifestPart(all: readonly ChainStanding[]): { readonly version: 2; readonly chains: unknown } {
  return { version: FORMATS.backup.version, chains: encodeStandings(all) };
}

/** @returns undefined if they are malformed */
export function standingsIn(manifest: unknown): readonly ChainStanding[] | undefined {
  return decodeStandings(chainsIn(manifest));
}

/** @throws Problem `FILE`; NewerFormatError */
export async function readBackedUp(home: string): Promise<readonly ChainStanding[]> {
  const path = join(home, MANIFEST_FILE);
  if (!existsSync(path)) return [];
  const found: unknown = await readTextFile(path, MANIFEST_BYTES_MAX)
    .then(JSON.parse)
    .catch(() => undefined);
  assertKnownVersion('backup', versionKey(found), path);
  const standings = standingsIn(found);
  if (standings !== undefined) return standings;
  const problem =
    'It cannot be read, and may have reset numbers and holds. Restore the backup again, or move this file away to go on without them';
  throw new Problem({ code: 'FILE', path, problem });
}

/**
 * What a backup of this home is to say. It never rejects, because the key shares matter more.
 *
 * @returns undefined if the store cannot be read
 */
export async function readStandings(home: string, config: Config): Promise<readonly ChainStanding[] | undefined> {
  const { store } = homePaths(home);
  if (!existsSync(store)) return await readBackedUp(home).catch(() => undefined);
  for (let reading = 0; reading < READINGS_MAX; reading++) {
    const found = await readOldStore(store, true, { unreadable: [], warn: () => {} }).catch(() => undefined);
    if (found !== undefined) return standingsOf({ stores: [found], standBy: standingBy(config) });
  }
  return undefined;
}

export function standingBy({ chains }: Config): string[] {
  return chains.flatMap(({ chainId, standBy }) => (standBy === true ? chainId : []));
}
