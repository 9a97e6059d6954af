/**
 * Chains of quorumsign.yaml that have the key of another one (`keyOf`), because a chain was
 * upgraded and has a new id. Each gets a share of its own once, where shares are loaded. From then
 * on it is a chain like any other.
 */

import { Problem } from '@quorumsign/base';
import type { Epoch, RestoredStore } from '@quorumsign/core';
import { nextKeyId } from '@quorumsign/sign-state';
import { type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';
import { addressIn } from '../keystore/disk-shares.js';
import type { FurtherChain } from '../keystore/further-chain.js';
import { listShares } from '../keystore/share-files.js';
import { assertNotLeftBehind } from './keys-aside.js';

/**
 * The chains that have no share yet, and get that of another one.
 *
 * @param folder - the shares of the current epoch
 * @param bad - takes the problems of one chain
 * @throws Problem `HOME` if there is no share to take, or if the chain has another key;
 *   Problem `key`
 */
export async function findFurtherChains(folder: string, { chains }: Config, bad?: BadChains): Promise<FurtherChain[]> {
  const found: FurtherChain[] = [];
  if (chains.every(({ keyOf }) => keyOf === undefined)) return found;
  const known = (await listShares(folder)).map(({ chainId }) => chainId);
  for (const { chainId, keyOf } of chains) {
    if (keyOf === undefined || !(await forChain(bad, chainId, () => isFurther(folder, known, { chainId, keyOf }))))
      continue;
    found.push({ chainId, keyOf });
    known.push(chainId);
  }
  return found;
}

/** @param known - the chains that have a share, or get one before this one */
async function isFurther(folder: string, known: readonly string[], { chainId, keyOf }: FurtherChain): Promise<boolean> {
  if (known.includes(chainId)) {
    // The old chain may be gone. Then there is nothing to compare.
    if (known.includes(keyOf)) await assertSameKey(folder, { chainId, keyOf });
    return false;
  }
  if (!known.includes(keyOf)) {
    for (const each of [chainId, keyOf]) await assertNotLeftBehind(folder, each);
    const problem = `chain ${chainId} has keyOf: ${keyOf}, but this home has no share of ${keyOf} (it has ${known.join(', ') || 'none'}); correct keyOf in quorumsign.yaml`;
    throw new Problem('HOME', problem);
  }
  if (known.includes(nextKeyId(keyOf))) {
    const problem = `chain ${chainId} has keyOf: ${keyOf}, which has two keys. Remove the one that is not in use first: quorumsign keys remove`;
    throw new Problem('HOME', problem);
  }
  return true;
}

/**
 * Chains that must wait for their share, because a change of epoch is under way that does not know
 * them. When it is over, they would have no share any more.
 *
 * @param epoch - the current one
 */
export function chainsThatWait({ chains }: Config, epoch: Epoch, { changes }: RestoredStore['changes']): string[] {
  const pending = changes.flatMap(({ change, authorised }) =>
    change !== undefined && authorised && change.epoch > epoch.number ? change : [],
  );
  return chains
    .filter(({ keyOf }) => keyOf !== undefined)
    .map(({ chainId }) => chainId)
    .filter((chainId) => pending.some((change) => !change.chains.some((each) => each.chainId === chainId)));
}

/** Says what to do about chains that wait. */
export function waitingText(chainIds: readonly string[]): string {
  return `${chainIds.join(', ')} cannot be signed for yet, because a change of the members or shares is not over: see quorumsign members show. Wait until it is over, or give it up with quorumsign members withdraw. Then run quorumsign config reload`;
}

async function assertSameKey(folder: string, { chainId, keyOf }: FurtherChain): Promise<void> {
  const [own, other] = [await addressIn(folder, chainId), await addressIn(folder, keyOf)];
  if (own === undefined || other === undefined || own === other) return;
  const problem = `chain ${chainId} has keyOf: ${keyOf}, whose key is ${other}, but its share in ${folder} is of another key (${own}); take keyOf out of quorumsign.yaml if ${chainId} has a key of its own`;
  throw new Problem('HOME', problem);
}
