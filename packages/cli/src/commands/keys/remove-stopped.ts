/** `keys remove --stopped`: finishes the removal of an old key in a home whose cosigner cannot run. */

import { removeStoppedKey } from '@quorumsign/daemon';
import { type CommandContext, type GlobalOptions, printAnswer, warnOn } from '../../context.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';
import { describeRemoval } from './removed-text.js';

/** @throws Problem, KeystoreError; StoreError `STORE_LOCKED` while the cosigner runs */
export async function removeStopped(
  {
    chainId,
    address,
    evenIfActive,
  }: { readonly chainId: string; readonly address: string; readonly evenIfActive: string | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { home } = options;
  const warn = warnOn(context);
  const { config } = await loadCommandConfig(home, context, [chainId]);
  await removeStoppedKey(context, {
    home,
    config,
    chainId,
    address,
    evenIfActive,
    warn,
    approve: ({ old, next }) =>
      confirm(
        chainId,
        `This home's share of the old key ${old} is destroyed for ${chainId}. Go on only if the chain has your votes with ${next}.`,
        options,
        context,
      ),
  });
  const { json, text } = await describeRemoval(home, chainId, address);
  printAnswer(context, options, {
    json: { chainId, address, removed: 'old', ...json },
    text,
  });
}
