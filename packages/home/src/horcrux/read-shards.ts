/** Reads the public parts of all shards of a Horcrux key, and checks that they are one key's. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { usageError } from '@quorumsign/base';
import { FrostError, type GroupPublic, loadFrost } from '@quorumsign/frost';
import { addressOf } from '../keystore/ed25519.js';
import { type PublicShard, readPublicShard } from './public-shard.js';

interface WantedKey {
  readonly chainId: string;
  readonly threshold: number;
  /** The shares of the first epoch. */
  readonly identifiers: readonly number[];
}

interface ReadShard extends PublicShard {
  readonly file: string;
}

/** @param paths - files, or directories with such files. @throws Problem `key` */
export async function shardFilesByChain(paths: readonly string[]): Promise<Map<string, string[]>> {
  const frost = await loadFrost();
  const byChain = new Map<string, string[]>();
  for (const path of paths) {
    // What is no directory is read as a file, with the error of a file.
    const names = await readdir(path).catch(() => undefined);
    for (const file of names?.filter((name) => name.endsWith('.json')).map((name) => join(path, name)) ?? [path]) {
      const { chainId } = await readPublicShard(file, frost);
      byChain.getOrInsert(chainId, []).push(file);
    }
  }
  return byChain;
}

/** @throws Problem `USAGE`, `key` */
export async function readShards(files: readonly string[], plan: WantedKey): Promise<GroupPublic> {
  const frost = await loadFrost();
  const shards: ReadShard[] = [];
  for (const file of files) {
    const shard = { file, ...(await readPublicShard(file, frost)) };
    const problem = problemOf(shard, plan, shards);
    if (problem !== undefined) throw usageError(`--shards ${file}: ${problem}`);
    shards.push(shard);
  }
  const missing = plan.identifiers.filter((id) => !shards.some(({ identifier }) => identifier === id));
  const [first] = shards;
  if (missing.length > 0 || first === undefined) {
    throw usageError(
      `--shards needs a file for each of the ${plan.identifiers.length} shards, and has none for shard ${missing.join(', ')}; make it on that machine: quorumsign keys import --from horcrux HORCRUX_HOME --chain-id ${plan.chainId} --public`,
    );
  }
  const points = new Map(shards.map(({ identifier, point }) => [identifier, point]));
  try {
    return frost.groupOfPoints({ epoch: 1, threshold: plan.threshold, groupKey: first.groupKey, points });
  } catch (error) {
    throw usageError(`--shards: ${misfit(error, shards)}`);
  }
}

/** The problem with one shard, beside those before it. */
function problemOf(shard: ReadShard, plan: WantedKey, before: readonly ReadShard[]): string | undefined {
  const { chainId, threshold, identifiers } = plan;
  if (shard.chainId !== chainId) return `this shard is of chain ${shard.chainId}, not of ${chainId}`;
  if (shard.cosigners !== identifiers.length)
    return `Horcrux has ${shard.cosigners} cosigners, so give --cosigner ${shard.cosigners} times, not ${identifiers.length}; add or remove cosigners when the cluster signs (quorumsign members change)`;
  if (shard.threshold !== threshold)
    return `--threshold must be ${shard.threshold}, as in Horcrux, not ${threshold}; change it when the cluster signs (quorumsign members change --threshold ${threshold})`;
  const same = before.find(({ identifier }) => identifier === shard.identifier);
  if (same !== undefined)
    return `shard ${shard.identifier} is in ${same.file} too; every machine of Horcrux has another one`;
  const [first] = before;
  if (first === undefined || addressOf(first.groupKey) === addressOf(shard.groupKey)) return undefined;
  return `this shard is of the validator ${addressOf(shard.groupKey)}, but ${first.file} is of ${addressOf(first.groupKey)}`;
}

/** Why `groupOfPoints` has failed, in words. */
export function misfit(error: unknown, shards: readonly Pick<ReadShard, 'identifier' | 'file'>[]): string {
  if (!(error instanceof FrostError)) throw error;
  const { detail } = error;
  const remedy =
    'they come from different runs of horcrux create-ed25519-shards, or one is damaged. Horcrux cannot sign with such a set either';
  if (detail.code !== 'SHARE_FOREIGN') return `these shards together do not give the key of the validator: ${remedy}`;
  const file = shards.find(({ identifier }) => identifier === detail.culprit)?.file;
  return `shard ${detail.culprit} (${file}) does not belong to the others: ${remedy}`;
}
