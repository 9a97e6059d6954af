/** `keys remove --stopped`: finishes the removal of an old key in a home whose cosigner cannot run. */

import { askForSets, checkRemoval } from '@quorumsign/daemon';
import {
  assertNotRootIn,
  assertStopped,
  homePaths,
  readCurrentEpoch,
  readNextKey,
  restoredText,
} from '@quorumsign/home';
import { addressOf, readGroup, removeKeyOfChain, restoreKeys } from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { CliError } from '../../errors.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';

/** @throws CliError `REFUSED`; HomeError, KeystoreError; StoreError `STORE_LOCKED` while the cosigner runs */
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
  const warn = (text: string): void => void context.stderr.write(`!! ${withoutControls(text)}\n`);
  const { config } = await loadCommandConfig(home, context, [chainId]);
  const current = await readCurrentEpoch(home, config);
  await assertNotRootIn(home);
  await assertStopped(home);
  for (const stale of await restoreKeys(homePaths(home).shares)) warn(restoredText(stale));
  const next = current && (await readNextKey(current.directory, chainId));
  if (current === undefined || next === undefined)
    throw new CliError({ code: 'REFUSED', problem: `this home has no second key of ${chainId}` });
  const old = addressOf((await readGroup(current.directory, chainId)).groupKey);
  if (address !== old)
    throw new CliError({
      code: 'REFUSED',
      problem: `--stopped removes only the old key, ${old}. To remove the next one, start the cosigner`,
    });
  const answers = await askForSets({ home, config, chainId, old, next: addressOf(next) }, context);
  const verdict = checkRemoval({
    key: 'old',
    address,
    withoutVotes: false,
    evenIfActive,
    rotation: undefined,
    answers,
  });
  if ('problem' in verdict) throw new CliError({ code: 'REFUSED', problem: `${verdict.problem}. Nothing was changed` });
  for (const warning of verdict.warnings) warn(warning);
  await confirm(
    chainId,
    `This home's share of the old key ${old} is destroyed. Go on only if the chain has your votes with ${addressOf(next)}.`,
    options,
    context,
  );
  await removeKeyOfChain(homePaths(home).shares, chainId, address);
  printAnswer(context, options, {
    json: { chainId, address, removed: 'old' },
    text: `the share of ${address} is destroyed here, and ${chainId} has one key`,
  });
}
