/** What a cluster has signed of a chain, as another signer reads it. */

import { renderSignerState, type StateForm } from '@quorumsign/keystore';
import type { HomeContext } from '../context.js';
import { usageError } from '../errors.js';
import { readRetirement } from '../retired.js';
import { assertLast, withStoppedSigner } from '../store/last-signer.js';

export interface StateExportRequest {
  readonly home: string;
  readonly chainId: string;
  readonly to: StateForm;
}

/**
 * @returns the content of a state file, from the store of the last cosigner
 * @throws HomeError `USAGE`, `REFUSED`; StoreError `STORE_LOCKED` while it runs
 */
export async function exportState(
  context: Pick<HomeContext, 'now'>,
  { home, chainId, to }: StateExportRequest,
): Promise<string> {
  return await withStoppedSigner(home, context.now(), async (signer) => {
    const { config, restored, markOf } = signer;
    // A retired home may have lost its shares, and still knows what it has signed.
    if ((await readRetirement(home)) === undefined) await assertLast(signer);
    const known = new Set([...config.chains, ...restored.marks].map((each) => each.chainId));
    if (!known.has(chainId)) throw usageError(`there is no chain ${chainId}; this home has ${[...known].join(', ')}`);
    return renderSignerState(markOf(chainId), to);
  });
}
