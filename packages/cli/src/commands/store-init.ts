/**
 * `store init`: makes the first store of a cosigner whose volume is still empty. It takes part when
 * it has heard from all others.
 */

import { resolve } from 'node:path';
import { newStoreRecords } from '@quorumsign/cosigner';
import { createStore } from '@quorumsign/store';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { assertNotRootIn } from '../home/assert-not-root.js';
import { assertStopped } from '../home/assert-stopped.js';
import { assertFirstEpoch, firstMarks } from '../home/first-store.js';
import { homePaths } from '../home/home-paths.js';
import { loadConfig } from '../home/load-config.js';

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
  const { store } = homePaths(options.home);
  await assertStopped(options.home);
  await createStore(store, { cluster: config.cluster, cosigner: config.cosigner }, newStoreRecords(marks));
  printAnswer(context, options, {
    json: {
      cosigner: config.cosigner,
      floors: marks.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
    },
    text: `${config.cosigner} has its first store. It takes part when it has heard from all other cosigners, and none of them remembers an earlier one: quorumsign start --home ${resolve(options.home)}`,
  });
}
