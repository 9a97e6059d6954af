/** A reset with its steps outside the home: first a look at the chain, and last a deletion in Redis. */

import { Problem, silentLogger } from '@quorumsign/base';
import type { ResetEvidence, ResetPlan, ResetVerdict } from '@quorumsign/core';
import {
  type Config,
  type HomeContext,
  type ResetRequest,
  readCurrentEpoch,
  readEndpoints,
  readNextKey,
  resetState,
} from '@quorumsign/home';
import { readGroup } from '@quorumsign/home/keystore';
import { watchReset } from '../recovery/watched-reset.js';

type ChainResetRequest = Omit<ResetRequest, 'refute'>;

/** @throws as `resetState`; Problem `REFUSED` if the store is reset, but Redis has failed */
export async function resetChain(context: HomeContext, request: ChainResetRequest): Promise<ResetVerdict> {
  const { home, config, chain } = request;
  const verdict = await resetState(context, { ...request, refute: (plan) => refute(request, plan, context) });
  // This comes last: no refusal and no failed write may follow a deletion.
  if (verdict.kind === 'plan') await forgetInRedisOf(home, config, { chainId: chain.chainId, plan: verdict }, context);
  return verdict;
}

/** An endpoint that shows nothing does not block, because the cosigners judge the reset again at the first request. */
async function refute(
  { home, config, chain }: ChainResetRequest,
  plan: (shown: ResetEvidence) => ResetVerdict,
  context: HomeContext,
): Promise<ResetVerdict | undefined> {
  const { chainId } = chain;
  if (!chain.rpc?.length) return undefined;
  const endpoints = await readEndpoints(home, chain);
  // A home may lack the share of this chain, and must still take the number of the others.
  const publicKeys = await publicKeysOf(home, config, chainId).catch(() => undefined);
  return publicKeys && (await watchReset({ chainId, endpoints, publicKeys }, plan, context));
}

/** The key, and then the next one. A newcomer has none. */
async function publicKeysOf(home: string, config: Config, chainId: string): Promise<Uint8Array[]> {
  const current = await readCurrentEpoch(home, config);
  if (!current) return [];
  const { groupKey } = await readGroup(current.directory, chainId);
  return [groupKey, await readNextKey(current.directory, chainId)].filter((key) => key !== undefined);
}

/**
 * Redis has a last signature for each reset number. A recovery from old backups can bring a number back,
 * so a signature of an earlier chain must not stay there. That of a reset number in use stays.
 *
 * @throws Problem `REFUSED` if that fails. The store is reset all the same
 */
async function forgetInRedisOf(
  home: string,
  config: Config,
  { chainId, plan: { from, resetNumber, isUsed } }: { readonly chainId: string; readonly plan: ResetPlan },
  context: HomeContext,
): Promise<void> {
  if (config.audit.redis === null || resetNumber < from || resetNumber === 0) return;
  try {
    const [groupKey, nextKey] = await publicKeysOf(home, config, chainId);
    if (groupKey === undefined) return;
    const { forgetInRedis, startRedis } = await import('../history/redis.js');
    const thread = await startRedis(home, config, config.audit.redis, {
      openedAt: context.now(),
      logger: silentLogger,
    });
    await forgetInRedis(
      thread,
      chainId,
      groupKey,
      isUsed ? [resetNumber - 1] : [resetNumber - 1, resetNumber],
      nextKey,
    );
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/^REFUSED: /, '') : String(error);
    const problem = `${config.cosigner} has reset number ${resetNumber} for ${chainId} now, and can be started. But Redis may still have the last signature of the old chain (${reason}). When Redis works, run the same command again`;
    throw new Problem('REFUSED', problem, { cause: error });
  }
}
