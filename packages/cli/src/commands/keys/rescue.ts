/**
 * `keys rescue`: brings a key that a change of epoch has left behind into the current epoch.
 *
 * If the members and the threshold are still the same, each cosigner copies its own old share, and
 * no secret leaves a machine. Otherwise t old shares are brought together, and dealt anew.
 *
 * Both ways need a floor. The stores may not know any more what was signed with the key: a recovery
 * asks for no height of such a chain. Neither way removes a share.
 */

import type { Config } from '@quorumsign/home';
import {
  assertNotRetired,
  assertNotRootIn,
  type CurrentEpoch,
  findLeftBehind,
  groupProblem,
  homePaths,
  keyName,
  loadUsableConfig,
  passphraseCommandOf,
  readCurrentEpoch,
  shellWord,
} from '@quorumsign/home';
import { copyDiskShare, type DiskShare, listDiskShares, readGroup } from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { CliError, usageError } from '../../errors.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';
import { dealAgain, findOldShares } from './old-shares.js';
import { keysSplit, type SplitFlags } from './split.js';

export interface RescueFlags extends Omit<SplitFlags, 'chainId' | 'key' | 'state' | 'out'> {
  readonly chainId: string;
  /** Copies of `shares/` of the cosigners that had the key; empty: the share of this home alone. */
  readonly from: readonly string[];
  /** One for all of `from`, or one for each. */
  readonly fromPassphraseFile: readonly string[];
  readonly out: string | undefined;
}

/** @throws CliError `USAGE`, `REFUSED`, `RETIRED`; KeystoreError; and as `keysSplit` */
export async function keysRescue(flags: RescueFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { config } = await loadCommandConfig(options.home, context, [flags.chainId]);
  await assertNotRetired(options.home);
  const current = await readCurrentEpoch(options.home, config);
  if (current === undefined) throw refused('This cosigner is in no epoch yet. Run the command on a member');
  if (flags.from.length > 0) {
    await rescueFromOthers(flags, current, options, context);
    return;
  }
  const { floor, out, helm, neverSigned, fromPassphraseFile } = flags;
  if (floor !== undefined || out !== undefined || helm !== undefined || neverSigned || fromPassphraseFile.length > 0)
    throw usageError('--floor, --never-signed, --out, --helm and --from-passphrase-file need --from');
  await assertNotRootIn(options.home);
  const { chainId, address } = await rescueInPlace(flags.chainId, homePaths(options.home).shares, current, config);
  printAnswer(context, options, {
    json: { chainId, address },
    text: [
      `The key share of ${keyName({ chainId, address })} is in epoch ${current.epoch.number}.`,
      'Next: run quorumsign config reload, or start this cosigner. Do the same on every other cosigner.',
      'If the cluster was ever recovered, the chain also needs quorumsign resume.',
      'Then run quorumsign keys refresh, because old copies of these shares still fit, and make new backups.',
    ].join('\n'),
  });
}

/** A second run changes nothing. @returns the share */
async function rescueInPlace(
  chainId: string,
  directory: string,
  current: CurrentEpoch,
  config: Config,
): Promise<DiskShare> {
  const left = await findLeftBehind(directory, current.epoch);
  const [share, another] = left.filter((each) => each.chainId === chainId);
  const inUse = (await sharesOf(directory, current)).find((each) => each.chainId === chainId);
  if (share === undefined) {
    if (inUse !== undefined) return inUse;
    const found = left.length === 0 ? '' : `, only of ${left.map(keyName).join(', ')}`;
    throw refused(`This home has no old key share of ${chainId}${found}. ${fromOthers(chainId, 'enough')}`);
  }
  if (inUse !== undefined)
    throw refused(
      `This cosigner has another key for the chain: ${keyName(inUse)}. The old key, ${keyName(share)}, can go only to another cluster. ${fromOthers(chainId, 'enough')}`,
    );
  if (another !== undefined)
    throw refused(
      `This home has old key shares of ${chainId} in ${share.folder} and in ${another.folder}. On every cosigner, leave those of the same epoch, and move the others to a safe place outside ${directory}`,
    );
  const group = await readGroup(share.folder, chainId);
  if (groupProblem(current, chainId, group) !== undefined)
    throw refused(
      `The members or the threshold have changed since the key of ${keyName(share)} was left behind, so its shares do not fit. ${fromOthers(chainId, `${group.threshold}`)}`,
    );
  if (config.chains.find((each) => each.chainId === chainId)?.floor === undefined)
    throw refused(
      `First add ${chainId} to quorumsign.yaml with a floor: a height above all that its key has signed, or "0" if it has never signed. Then run this command again`,
    );
  await copyDiskShare(share, current.directory);
  return share;
}

async function rescueFromOthers(
  flags: RescueFlags,
  current: CurrentEpoch,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { chainId, from, fromPassphraseFile: passphraseFiles, out = 'shares' } = flags;
  if (flags.floor === undefined && !flags.neverSigned)
    throw usageError(
      `Give --floor HEIGHT, a height above all that the key of ${chainId} has signed. Give --never-signed only if it has never signed anything`,
    );
  const old = await findOldShares(chainId, from, passphraseFiles);
  const { address } = old;
  const inUse = (await sharesOf(homePaths(options.home).shares, current)).find((each) => each.address === address);
  if (inUse !== undefined) throw refused(`This cluster has that key already, as ${keyName(inUse)}`);
  await keysSplit({ ...flags, out, key: undefined, state: undefined }, options, context, async (plan, frost) => {
    await confirm(
      chainId,
      `This machine opens enough shares to have the whole key of ${keyName({ chainId, address })}. No other signer may use that key: two signers can sign twice, and the validator is then slashed.`,
      options,
      context,
    );
    return await dealAgain(
      old,
      plan,
      frost,
      context,
      passphraseCommandOf(options.home, (await loadUsableConfig(options.home)).config),
    );
  });
}

async function sharesOf(directory: string, current: CurrentEpoch): Promise<DiskShare[]> {
  return (await listDiskShares(directory)).filter(({ folder }) => folder === current.directory);
}

function fromOthers(chainId: string, count: string): string {
  return `Copy shares/ of ${count} of the cosigners that had the key to one machine, from their homes or backups. There run quorumsign keys rescue --chain-id ${shellWord(chainId)} --from DIR --from DIR --floor HEIGHT --out DIR`;
}

function refused(problem: string): CliError {
  return new CliError({ code: 'REFUSED', problem: `${problem}. Nothing was changed` });
}
