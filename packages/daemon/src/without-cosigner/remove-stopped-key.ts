/** Removes an old key from a stopped home, unless the chain's validator set speaks against it. */

import { refused } from '@quorumsign/base';
import { type HomeContext, type RemovalRequest, removeOldKey } from '@quorumsign/home';
import { askForSets } from '../rotation/ask-endpoints.js';
import { checkRemoval } from '../rotation/check-removal.js';

export interface StoppedRemovalRequest extends RemovalRequest {
  /** The address again, if the key is to go although the chain still has it. */
  readonly evenIfActive: string | undefined;
}

/** @throws Problem `REFUSED`; and as `removeOldKey` */
export async function removeStoppedKey(context: HomeContext, request: StoppedRemovalRequest): Promise<void> {
  const { home, config, chainId, address, evenIfActive, warn } = request;
  await removeOldKey({
    ...request,
    approve: async (keys) => {
      const answers = await askForSets({ home, config, chainId, ...keys }, context);
      const verdict = checkRemoval({
        key: 'old',
        address,
        withoutVotes: false,
        evenIfActive,
        rotation: undefined,
        answers,
      });
      if ('problem' in verdict) throw refused(`${verdict.problem}. Nothing was changed`);
      for (const warning of verdict.warnings) warn(warning);
      await request.approve(keys);
    },
  });
}
