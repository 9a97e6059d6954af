/** Takes the heights of a recovery from the chains that have `rpc`. The operator gives the others. */

import { refused } from '@quorumsign/base';
import type { DraftChain, HomeKnowledge } from '@quorumsign/core';
import { keysInHomes, lookAtChains, readChainHeights } from '@quorumsign/daemon';
import { warnOn } from '../../context.js';
import { type Recovering, say } from './session.js';

/** @throws Problem `REFUSED` if a chain shows that something still signs; Problem `key`, Problem */
export async function readHeights(
  chains: readonly DraftChain[],
  homes: readonly HomeKnowledge[],
  recovering: Recovering,
): Promise<Map<string, bigint>> {
  const { home, context } = recovering;
  const heights = new Map<string, bigint>();
  // Another signer may run beside a held chain. Its resume waits for that one to stop.
  const held = chains.flatMap(({ chainId, isHeld }) => (isHeld ? chainId : []));
  for (const [chainId, { tip }] of await lookAtChains(home, { chainIds: held, homes }, context))
    if (tip !== undefined) heights.set(chainId, tip);
  const chainIds = chains.flatMap(({ chainId, isHeld }) => (isHeld ? [] : chainId));
  const watched = chainIds.filter((id) => home.config.chains.some(({ chainId, rpc }) => chainId === id && rpc?.length));
  if (watched.length === 0) return heights;
  say(`waiting for blocks of ${watched.join(', ')} without a signature of the validator`, recovering);
  const wanted = watched.map((chainId) => ({ chainId, publicKeys: keysInHomes(chainId, homes) }));
  for (const { chainId, found } of await readChainHeights(home, wanted, context)) {
    if (typeof found === 'bigint') {
      heights.set(chainId, found);
      say(`${chainId} has passed height ${found}, say its RPC endpoints`, recovering);
    } else if (found.stillSigns) {
      const problem = `${found.problem}. Stop every cosigner and every other signer, then run this again. Nothing was changed`;
      throw refused(problem);
    } else warnOn(context)(found.problem);
  }
  return heights;
}
