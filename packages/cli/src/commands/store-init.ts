/**
 * `store init`: makes the first store of a cosigner whose volume is still empty. It takes part when
 * it has heard from all others.
 */

import { resolve } from 'node:path';
import {
  assertFirstEpoch,
  assertNotRootIn,
  createHomeStore,
  firstMarks,
  firstRecords,
  loadConfig,
} from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';

/** @throws CliError `USAGE`, `FLOOR_MISSING`; StoreError `STORE_EXISTS`, … */
export async function storeInit(
  flags: { readonly neverSigned: boolean },
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const config = await loadConfig(options.home);
  await assertNotRootIn(options.home);
  await assertFirstEpoch(options.home);
  const marks = firstMarks(config, context.now(), flags.neverSigned);
  await createHomeStore(options.home, config, firstRecords(config, context.now(), flags.neverSigned));
  printAnswer(context, options, {
    json: {
      cosigner: config.cosigner,
      floors: marks.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
    },
    text: `${config.cosigner} has its first store. It takes part when it has heard from all other cosigners, and none of them remembers an earlier one: quorumsign start --home ${resolve(options.home)}`,
  });
}
