/** `state export`: what the last cosigner has signed of a chain, as another signer reads it. */

import { exportState } from '@quorumsign/home';
import type { StateForm } from '@quorumsign/keystore';
import type { CommandContext, GlobalOptions } from '../context.js';

/** @throws HomeError `USAGE`, `REFUSED`; StoreError `STORE_LOCKED` while it runs */
export async function stateExport(
  chainId: string,
  to: StateForm,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  context.stdout.write(await exportState(context, { home: options.home, chainId, to }));
}
