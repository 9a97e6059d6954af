/** Whether the entries of `chains` fit the key shares on the disk. */

import { resolve } from 'node:path';
import { isProblem, Problem } from '@quorumsign/base';
import type { KeyShareSet } from '@quorumsign/core';
import type { Frost, GroupPublic } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';
import type { BadChains } from '../bad-chains.js';
import { nearestWord } from '../config/nearest-word.js';
import { CHAINS_MAX } from '../config/ranges.js';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import {
  isShareAwaited,
  listShares,
  lookForShare,
  type PublicPart,
  readGroup,
  readPublicPart,
} from '../keystore/share-files.js';
import { assertNotLeftBehind } from './keys-aside.js';

/**
 * Whether a chain has no key, and may wait for one. With any file of a share, it has one, and what
 * is missing is an error.
 *
 * @param folder - the shares of the epoch
 * @throws Problem `key` as `listShares`
 */
export async function awaitsKey(folder: string, { chainId, key }: Config['chains'][number]): Promise<boolean> {
  if (key !== 'generate' || (await lookForShare(folder, chainId)) !== undefined) return false;
  return await isPublicPartMissing(folder, chainId);
}

/** The chains that have a key, and those that wait for one. */
export async function splitByKey(
  folder: string,
  { chains }: Pick<Config, 'chains'>,
): Promise<{ readonly keyed: Config['chains']; readonly keyless: Config['chains'] }> {
  const [keyed, keyless]: [Config['chains'], Config['chains']] = [[], []];
  for (const chain of chains) ((await awaitsKey(folder, chain)) ? keyless : keyed).push(chain);
  return { keyed, keyless };
}

/**
 * Finds a chain id in quorumsign.yaml for which this home has no shares. The id is mistyped, or the
 * shares were not copied yet. No share was lost.
 *
 * Does nothing if the home has a file of the chain, or no shares at all. Then the code that reads
 * the shares reports what is missing.
 *
 * @param folder - `shares/` of the home
 * @throws Problem `HOME` with the chains for which the home has shares; Problem `key` as
 *   `listShares`
 */
export async function checkChainName(folder: string, chainId: string): Promise<void> {
  if ((await lookForShare(folder, chainId)) !== undefined) return;
  const known = (await listShares(folder)).map((share) => share.chainId);
  await assertNotLeftBehind(folder, chainId);
  if (known.length === 0) return;
  if (!(await isPublicPartMissing(folder, chainId))) return;
  const nearest = nearestWord(chainId, known);
  const hint = nearest === undefined ? 'check chains[].chainId.' : `did you mean "${nearest}"?`;
  const problem = `quorumsign.yaml names the chain "${chainId}", but ${folder} has only shares of ${known.join(', ')}; ${hint} For a new chain copy its share files there first. If the chain has a new id and the same key: keyOf: ${nearest ?? (known.length === 1 ? known[0] : 'OLD-ID')}`;
  throw new Problem('HOME', problem);
}

/**
 * Finds a home whose share is still a shard of Horcrux. Nothing is lost: one command is missing.
 *
 * @throws Problem `HOME` with the command to type; Problem `key`
 */
export async function checkImported(home: string, chainId: string): Promise<void> {
  if (!(await isShareAwaited(homePaths(home).shares, chainId))) return;
  const problem = `the share of chain ${chainId} is not imported yet. Stop Horcrux on every machine, for good, then run: quorumsign keys import --from horcrux HORCRUX_HOME --home ${resolve(home)}`;
  throw new Problem('HOME', problem);
}

/**
 * Checks whether the public part of a share fits its epoch: the same cosigners and the same
 * threshold.
 *
 * @returns undefined if they agree, otherwise what was expected and found
 */
export function groupProblem(
  { members, threshold }: Pick<KeyShareSet, 'members' | 'threshold'>,
  chainId: string,
  group: GroupPublic,
): string | undefined {
  if (group.threshold !== threshold) {
    return `chain ${chainId}: quorumsign.yaml says threshold ${threshold}, but the shares have threshold ${group.threshold}; another threshold is a change of epoch: quorumsign members change`;
  }
  const expected = members.map(({ identifier }) => identifier).sort((a, b) => a - b);
  if (expected.join() === group.identifiers.join()) return undefined;
  return `chain ${chainId}: the cosigners have the ids ${expected.join(', ')}, but the shares are for ${group.identifiers.join(', ')}; check cosigners[].id`;
}

/**
 * Refuses each entry that would get a key too many, by `keyOf` or `key: generate`. A chain without an
 * entry counts while it has shares, because every refresh passes them on.
 *
 * @param folder - the shares of the current epoch
 * @param serving - these have their places, also while they wait for a key
 * @throws Problem `HOME` unless `bad` takes it; Problem `key`
 */
export async function checkRoom(
  folder: string,
  { chains }: Config,
  bad?: BadChains,
  serving: readonly { readonly chainId: string }[] = [],
): Promise<void> {
  const wanted = chains.filter(({ key, keyOf }) => key === 'generate' || keyOf !== undefined);
  if (wanted.length === 0) return;
  const counted = new Set([...(await listShares(folder)), ...serving].map(({ chainId }) => chainOfKeyId(chainId)));
  for (const { chainId } of wanted) {
    if (counted.size < CHAINS_MAX) counted.add(chainId);
    if (counted.has(chainId)) continue;
    const problem = `${chainId} gets no key: a cluster can have the keys of ${CHAINS_MAX} chains, and removed chains count while they have shares. Remove a chain for good (docs/chains.md), or make another cluster`;
    const error = new Problem('HOME', problem);
    if (bad === undefined) throw error;
    bad.add(chainId, error);
  }
}

/** A damaged one is not missing. */
async function isPublicPartMissing(folder: string, chainId: string): Promise<boolean> {
  return await readGroup(folder, chainId).then(
    () => false,
    (error: unknown) => isProblem(error, 'KEY_FILE_MISSING'),
  );
}

/** Reads the public part, and checks its points and its members. @throws Problem `HOME`, `key`, FrostError */
export async function readFittingPart(
  { directory, ...epoch }: Pick<KeyShareSet, 'members' | 'threshold'> & { readonly directory: string },
  chainId: string,
  frost: Pick<Frost, 'checkGroup'>,
): Promise<PublicPart> {
  const part = await readPublicPart(directory, chainId);
  frost.checkGroup(part.group);
  const problem = groupProblem(epoch, chainId, part.group);
  if (problem !== undefined) throw new Problem('HOME', problem);
  return part;
}
