/**
 * The reset numbers and holds in a backup. They are part of `backup.json`, which a restore leaves in
 * the home. Only a recovery reads them there, for the chains that no store of the home knows.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { FORMATS } from '@quorumsign/base';
import { decodeKnownRecords, encodeKnownRecords, type KnownRecord, knownRecordsOf } from '@quorumsign/core';
import type { Config } from '../config/schema.js';
import { badFile } from '../files/problems.js';
import { readOwnJson } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import { chainsIn } from '../migrate/old-fields.js';
import { readOldStore } from '../recovery/old-stores.js';
import { MANIFEST_FILE } from './contents.js';

/** The names of all files and the records of all chains need less than half of this. */
const MANIFEST_BYTES_MAX = 8 * 1024 * 1024;
/** A running cosigner may replace a file of its store during a reading. */
const READINGS_MAX = 3;

/** The part of `backup.json`. */
export function manifestPart(all: readonly KnownRecord[]): { readonly version: 2; readonly chains: unknown } {
  return { version: FORMATS.backup.version, chains: encodeKnownRecords(all) };
}

/** @returns undefined if they are malformed */
export function knownRecordsIn(manifest: unknown): readonly KnownRecord[] | undefined {
  return decodeKnownRecords(chainsIn(manifest));
}

/** @throws Problem `FILE`, `NEWER_RELEASE` */
export async function readBackedUp(home: string): Promise<readonly KnownRecord[]> {
  const path = join(home, MANIFEST_FILE);
  if (!existsSync(path)) return [];
  const found = await readOwnJson('backup', path, MANIFEST_BYTES_MAX);
  const knownRecords = knownRecordsIn(found);
  if (knownRecords !== undefined) return knownRecords;
  const problem =
    'It cannot be read, and may have reset numbers and holds. Restore the backup again, or move this file away to go on without them';
  throw badFile(path, problem);
}

/**
 * What a backup of this home is to say. It never rejects, because the key shares matter more.
 *
 * @returns undefined if the store cannot be read
 */
export async function readKnownRecords(home: string, config: Config): Promise<readonly KnownRecord[] | undefined> {
  const { store } = homePaths(home);
  if (!existsSync(store)) return await readBackedUp(home).catch(() => undefined);
  for (let reading = 0; reading < READINGS_MAX; reading++) {
    const found = await readOldStore(store, true, { unreadable: [], warn: () => {} }).catch(() => undefined);
    if (found !== undefined) return knownRecordsOf({ stores: [found], standBy: standingBy(config) });
  }
  return undefined;
}

export function standingBy({ chains }: Config): string[] {
  return chains.flatMap(({ chainId, standBy }) => (standBy === true ? chainId : []));
}
