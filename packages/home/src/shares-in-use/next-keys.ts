/**
 * The next keys of a home, and `next-keys.json`, which says from which heights they count.
 * The file has nothing secret, and the other cosigners know the same.
 */

import { FORMATS } from '@quorumsign/base';
import { nextKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { CHAINS_MAX } from '../config/ranges.js';
import { chainIdText } from '../config/schema.js';
import { renderJson } from '../files/json.js';
import { removePrivate, replacePrivateFile } from '../files/private-file.js';
import { readOwnJson } from '../files/text-file.js';
import { homePaths } from '../home-paths.js';
import { listShares, readGroup } from '../keystore/share-files.js';

const FILE_BYTES_MAX = 1024 * 1024;

/** The later word has the higher serial. `height` is decimal; null: none, or taken back. */
const word = z.object({
  serial: z.int().nonnegative(),
  height: z
    .string()
    .regex(/^[1-9][0-9]{0,18}$/)
    .nullable(),
});

/** `key`: the next key in base64. `given`: by an operator. `found`: on the chain. */
export const switchRecordsSchema = z
  .array(z.object({ chainId: chainIdText, key: z.base64().length(44), given: word, found: word }))
  .max(CHAINS_MAX);

export type SwitchRecord = z.output<typeof switchRecordsSchema>[number];

/** The first height of the next key. An operator's word counts before that of an endpoint. */
export function switchHeightOf({ given, found }: SwitchRecord): bigint | undefined {
  const height = given.height ?? found.height;
  return height === null ? undefined : BigInt(height);
}

/**
 * A missing or damaged file has no heights. The other cosigners tell them again.
 *
 * @throws Problem `NEWER_RELEASE`
 */
export async function readSwitchRecords(home: string): Promise<SwitchRecord[]> {
  const path = homePaths(home).switchHeights;
  const found = await readOwnJson('switchHeights', path, FILE_BYTES_MAX);
  return z.object({ chains: switchRecordsSchema }).safeParse(found).data?.chains ?? [];
}

/** @throws Problem `key` */
export async function writeSwitchRecords(home: string, chains: readonly SwitchRecord[]): Promise<void> {
  const path = homePaths(home).switchHeights;
  const content = { version: FORMATS.switchHeights.version, chains };
  if (chains.length === 0) await removePrivate([path]);
  else await replacePrivateFile(path, renderJson(content));
}

/**
 * @param folder - the shares of an epoch
 * @returns the public key; undefined if the chain has no share of a next one
 * @throws Problem `key`
 */
export async function readNextKey(folder: string, chainId: string): Promise<Uint8Array | undefined> {
  const keyId = nextKeyId(chainId);
  const isThere = (await listShares(folder)).some((share) => share.chainId === keyId);
  return isThere ? (await readGroup(folder, keyId)).groupKey : undefined;
}
