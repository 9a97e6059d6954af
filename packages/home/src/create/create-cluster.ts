/** The two steps of a new cluster that hold key shares. Between them, the caller finds the floors and the locks. */

import { loadFrost } from '@quorumsign/frost';
import type { HomeContext } from '../context.js';
import type { ClusterPlan } from './cluster-plan.js';
import { type DealtKey, dealKey } from './deal-key.js';
import { type WriteClusterOptions, writeCluster } from './write-cluster.js';

/** Splits a key for the first epoch. Without a file, the key is new. @throws as `dealKey` */
export async function dealFirstKey(
  context: Pick<HomeContext, 'randomBytes'>,
  { plan, keyFile }: { readonly plan: ClusterPlan; readonly keyFile: string | undefined },
): Promise<DealtKey> {
  const identifiers = plan.cosigners.map(({ id }) => id);
  return await dealKey({ keyFile, threshold: plan.threshold, identifiers, epoch: 1 }, await loadFrost(), context);
}

/** Writes the cluster, and then destroys its shares in memory. @throws as `writeCluster` */
export async function createCluster(context: HomeContext, request: WriteClusterOptions): Promise<void> {
  await writeCluster(request, context);
  for (const { dealt } of [request, ...(request.more ?? [])]) for (const share of dealt?.shares ?? []) share.destroy();
}
