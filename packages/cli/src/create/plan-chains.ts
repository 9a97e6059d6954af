/** The chains of a new cluster, each with its key: one from the flags, or many from `--chains`. */

import { usageError } from '@quorumsign/base';
import { type ClusterPlan, shardFilesByChain } from '@quorumsign/home';
import type { CommandContext } from '../context.js';
import { forEachListed, readChainList } from './chain-list.js';
import type { CreateFlags } from './create-options.js';
import { findKey, type KeySource } from './key-source.js';
import { planCluster } from './plan-cluster.js';

export interface PlannedChain extends KeySource {
  /** The cluster as if it had only this chain. */
  readonly plan: ClusterPlan;
}

/** @throws Problem `USAGE`, `FLOOR_MISSING`; KeystoreError */
export async function planChain(flags: CreateFlags, context: CommandContext): Promise<PlannedChain> {
  const planned = planCluster(flags);
  const source = await findKey(flags, planned, context);
  return { ...source, plan: { ...planned, standBy: source.floor.standBy } };
}

/** @throws Problem, KeystoreError */
export async function planListedChains(
  files: readonly string[],
  flags: CreateFlags,
  context: CommandContext,
): Promise<PlannedChain[]> {
  if (flags.cluster === undefined) throw usageError('--chains needs --cluster NAME, which can never be changed');
  const listed = await readChainList(files, flags, context);
  const shards = await shardFilesByChain(flags.shards);
  const forgotten = [...shards.keys()].filter((chainId) => !listed.some((chain) => chain.chainId === chainId));
  if (forgotten.length > 0)
    throw usageError(
      `--shards has ${forgotten.join(', ')}, and --chains has not. List each chain there, or delete the files of one that is over`,
    );
  return await forEachListed(listed, context, (chain) => {
    // A new key in place of a forgotten one would be found out only when the old signer is gone.
    if (shards.size === 0 && chain.key === undefined)
      throw usageError('The entry has no key, and there are no --shards');
    if (shards.size > 0 && !shards.has(chain.chainId))
      throw usageError(`--shards has no file of ${chain.chainId}. Add a chain with a whole key later: keys split`);
    return planChain({ ...flags, ...chain, shards: shards.get(chain.chainId) ?? [] }, context);
  });
}
