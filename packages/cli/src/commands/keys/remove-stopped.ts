/** `keys remove --stopped`: finishes the removal of an old key in a home whose cosigner cannot run. */

import { assertNotRootIn, assertStopped, homePaths, readCurrentEpoch, readNextKey } from '@quorumsign/home';
import { addressOf, readGroup, removeKeyOfChain } from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { CliError } from '../../errors.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';

/** @throws CliError `REFUSED`; HomeError, KeystoreError; StoreError `STORE_LOCKED` while the cosigner runs */
export async function removeStopped(
  chainId: string,
  address: string,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { home } = options;
  const current = await readCurrentEpoch(home, (await loadCommandConfig(home, context, [chainId])).config);
  await assertNotRootIn(home);
  await assertStopped(home);
  const next = current && (await readNextKey(current.directory, chainId));
  if (current === undefined || next === undefined)
    throw new CliError({ code: 'REFUSED', problem: `this home has no second key of ${chainId}` });
  const old = addressOf((await readGroup(current.directory, chainId)).groupKey);
  if (address !== old) throw new CliError({ code: 'REFUSED', problem: `--stopped removes only the old key, ${old}` });
  await confirm(
    chainId,
    `This home's share of the old key ${old} is destroyed. Nothing here can check it: go on only if the chain has your votes with ${addressOf(next)}.`,
    options,
    context,
  );
  await removeKeyOfChain(homePaths(home).shares, chainId, address);
  printAnswer(context, options, {
    json: { chainId, address, removed: 'old' },
    text: `the share of ${address} is destroyed here, and ${chainId} has one key`,
  });
}
