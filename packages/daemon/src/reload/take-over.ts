/** Gives the cosigner a new configuration, without the chains that it refuses. */

import { Problem } from '@quorumsign/base';
import type { SharedChain } from '@quorumsign/core';
import type { LookAhead } from '../chain/testimony.js';
import type { CosignerConfig } from '../cosigner/config.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { type KeptChains, type KeptChainsOptions, keptChains } from './kept-chains.js';

/** Tries again without each chain that the cosigner refuses. A refused try has changed nothing. */
export async function takeOver(
  cosigner: Cosigner,
  next: CosignerConfig,
  added: { readonly epoch: string | undefined; readonly chains: readonly SharedChain[] },
  options: Omit<KeptChainsOptions, 'wanted'>,
  look: LookAhead | undefined,
): Promise<{ changes: string[]; kept: KeptChains; taken: CosignerConfig }> {
  if (added.epoch !== undefined && cosigner.epochStatus().epoch.name !== added.epoch) {
    const problem =
      'A new epoch began while the key shares were read, so nothing was changed. Run quorumsign config reload again';
    throw new Problem({ code: 'REFUSED', problem });
  }
  const { bad } = options;
  const kept = keptChains({ ...options, wanted: next.chains });
  const taken = {
    ...next,
    chains: [...bad.without(next).chains, ...kept.kept],
    unserved: bad.all.map(({ chainId }) => chainId),
  };
  const blamed: string[] = [];
  try {
    const good = added.chains.filter(({ chainId }) => !bad.has(chainId));
    const reloading = cosigner.reload(taken, good, (chainId) => blamed.push(chainId));
    // The core has the new chains at once. No `await` may come between, or a request could be first.
    look?.show();
    return { changes: await reloading, kept, taken };
  } catch (error) {
    const [chainId] = blamed;
    if (chainId === undefined || kept.kept.some((each) => each.chainId === chainId)) throw error;
    bad.add(chainId, error);
    return await takeOver(cosigner, next, added, options, look);
  }
}
