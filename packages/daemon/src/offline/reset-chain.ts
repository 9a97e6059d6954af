/** A reset with its steps outside the home: first a look at the chain, and last a deletion in Redis. */

import type { ResetEvidence, ResetPlan, ResetVerdict } from '@quorumsign/cosigner';
import {
  type Config,
  type HomeContext,
  type ResetRequest,
  readCurrentEpoch,
  readEndpoints,
  readNextKey,
  resetState,
} from '@quorumsign/home';
import { readGroup } from '@quorumsign/keystore';
import { silentLogger } from '@quorumsign/runtime';
import { DaemonError } from '../errors.js';
import { watchReset } from '../recovery/watched-reset.js';

export interface ChainResetRequest extends Omit<ResetRequest, 'refute'> {
  /** Nothing could show whether the chain goes on. This comes before `approve`. */
  onUnchecked(why: string): void;
}

/** @throws as `resetState`; DaemonError `REFUSED` if the store is reset, but Redis has failed */
export async function resetChain(context: HomeContext, request: ChainResetRequest): Promise<ResetVerdict> {
  const { home, config, chain } = request;
  const verdict = await resetState(context, { ...request, refute: (plan) => refute(request, plan, context) });
  // This comes last: no refusal and no failed write may follow a deletion.
  if (verdict.kind === 'plan') await forgetInRedisOf(home, config, { chainId: chain.chainId, plan: verdict }, context);
  return verdict;
}

/** Evidence that cannot be had is named, and does not block. */
async function refute(
  { home, config, chain, claim, onUnchecked }: ChainResetRequest,
  plan: (shown: ResetEvidence) => ResetVerdict,
  context: HomeContext,
): Promise<ResetVerdict | undefined> {
  const { chainId } = chain;
  const unchecked = (why: string): undefined => void onUnchecked(why);
  if (!chain.rpc?.length) return unchecked('its entry has no rpc');
  const read = await Promise.all([readEndpoints(home, chain), publicKeysOf(home, config, chainId)]).catch(
    (error: Error) => unchecked(error.message),
  );
  if (read === undefined) return undefined;
  const [endpoints, publicKeys] = read;
  const { refused, isChecked } = await watchReset(
    { chainId, endpoints, publicKeys, isNumbered: claim.life !== undefined },
    plan,
    context,
  );
  if (refused?.kind === 'refused') return refused;
  if (!isChecked) unchecked('no RPC endpoint shows its blocks');
  return undefined;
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
 * so a signature of an earlier chain must not stay there. That of a life in use stays.
 *
 * @throws DaemonError `REFUSED` if that fails. The store is reset all the same
 */
async function forgetInRedisOf(
  home: string,
  config: Config,
  { chainId, plan: { from, life, isUsed } }: { readonly chainId: string; readonly plan: ResetPlan },
  context: HomeContext,
): Promise<void> {
  if (config.audit.redis === null || life < from || life === 0) return;
  try {
    const [groupKey, nextKey] = await publicKeysOf(home, config, chainId);
    if (groupKey === undefined) return;
    const { forgetInRedis, startRedis } = await import('../history/redis.js');
    const thread = await startRedis(home, config, config.audit.redis, {
      openedAt: context.now(),
      logger: silentLogger,
    });
    await forgetInRedis(thread, chainId, groupKey, isUsed ? [life - 1] : [life - 1, life], nextKey);
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/^REFUSED: /, '') : String(error);
    const problem = `${config.cosigner} has reset number ${life} for ${chainId} now, and can be started. But Redis may still have the last signature of the old chain (${reason}). When Redis works, run the same command again, with --reset-number ${life}`;
    throw new DaemonError({ code: 'REFUSED', problem }, { cause: error });
  }
}
