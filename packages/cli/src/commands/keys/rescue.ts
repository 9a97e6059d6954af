/** `keys rescue`: the flags, the question and the words for a key that a change of epoch has left behind. */

import { usageError } from '@quorumsign/base';
import { dealAgain, findRescuedKey, keyName, planRescue, type RescuePlan, rescueInPlace } from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';
import { splitKeys } from './split.js';

/** @throws Problem `USAGE`, `REFUSED`, `RETIRED`, `key`; and as `splitKeys` */
export async function keysRescue(
  flags: Input<'keys rescue'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { config } = await loadCommandConfig(options.home, context, [flags.chainId]);
  const rescue = await planRescue({ home: options.home, config }, flags.chainId);
  if (flags.from.length > 0) return await rescueFromOthers(flags, rescue, options, context);
  const { floor, out, helm, neverSigned, fromPassphraseFile } = flags;
  if (floor !== undefined || out !== undefined || helm !== undefined || neverSigned || fromPassphraseFile.length > 0)
    throw usageError('--floor, --never-signed, --out, --helm and --from-passphrase-file need --from');
  const { chainId, address } = await rescueInPlace(rescue);
  return {
    json: { chainId, address },
    text: [
      `The key share of ${keyName({ chainId, address })} is in epoch ${rescue.current.epoch.number}.`,
      'Next: run quorumsign config reload, or start this cosigner. Do the same on every other cosigner.',
      'If the cluster was ever recovered, the chain also needs quorumsign resume.',
      'Then run quorumsign keys refresh, because old copies of these shares still fit, and make new backups.',
    ].join('\n'),
  };
}

async function rescueFromOthers(
  flags: Input<'keys rescue'>,
  rescue: RescuePlan,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { chainId, from, fromPassphraseFile: passphraseFiles } = flags;
  if (flags.floor === undefined && !flags.neverSigned)
    throw usageError(
      `Give --floor HEIGHT, a height above all that the key of ${chainId} has signed. Give --never-signed only if it has never signed anything`,
    );
  const old = await findRescuedKey({ ...rescue, from, passphraseFiles });
  const { address } = old;
  return await splitKeys(flags, options, context, async (target) => {
    await confirm(
      chainId,
      `This machine opens enough shares to have the whole key of ${keyName({ chainId, address })}. No other signer may use that key: two signers can sign twice, and the validator is then slashed.`,
      options,
      context,
    );
    return await dealAgain(context, {
      home: rescue.home,
      old,
      target,
      onOpening: (folder) => context.stderr.write(`opening the share in ${folder}\n`),
    });
  });
}
