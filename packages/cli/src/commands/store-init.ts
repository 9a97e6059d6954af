/**
 * `store init`: makes the first store of a cosigner whose volume is still empty. It takes part when
 * it has heard from all others.
 */

import { resolve } from 'node:path';
import { initStore } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';

/** @throws Problem `USAGE`, `CHAIN_FLOOR_MISSING`; StoreError `STORE_EXISTS`, … */
export async function storeInit(
  flags: { readonly neverSigned: boolean },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { cosigner, marks } = await initStore(context, { home: options.home, neverSigned: flags.neverSigned });
  printAnswer(context, options, {
    json: {
      cosigner,
      floors: marks.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
    },
    text: `${cosigner} has its first store. It takes part when it has heard from all other cosigners, and none of them remembers an earlier one: quorumsign start --home ${resolve(options.home)}`,
  });
}
