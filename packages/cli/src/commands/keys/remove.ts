/** `keys remove`: destroys this cosigner's share of one of the two keys of a chain. */

import { usageError } from '@quorumsign/base';
import { removeStoppedKey } from '@quorumsign/daemon';
import { chainsWithKey } from '@quorumsign/home';
import { z } from 'zod';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../../context.js';
import { ask, DONE } from '../ask-cosigner.js';
import { confirm } from '../confirm.js';
import { loadCommandConfig } from '../usable-config.js';

/** The cosigner first asks the RPC endpoints, for up to 20 s. */
const REMOVE_MS_MAX = 40_000;

const removalSchema = z.object({ removed: z.enum(['old', 'next']), warnings: z.array(z.string()).default([]) });

/** @throws Problem `USAGE`, `REFUSED`, `ADMIN_UNREACHABLE` */
export async function keysRemove(
  flags: Input<'keys remove'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { chainId, withoutVotes } = flags;
  const address = flags.address.toUpperCase();
  if (!/^[0-9A-F]{40}$/.test(address))
    throw usageError('--address takes the 40 hexadecimal digits that quorumsign keys show prints');
  const evenIfActive = flags.evenIfActive?.toUpperCase();
  if (flags.stopped) return await removeStopped({ chainId, address, evenIfActive }, options, context);
  const body = { chainId, address, withoutVotes, evenIfActive };
  const request = (onlyCheck: boolean) => ({ body: { ...body, onlyCheck }, timeoutMs: REMOVE_MS_MAX });
  const { removed, warnings } = await ask(options, '/keys/remove', removalSchema, request(true));
  for (const warning of warnings) warnOn(context)(warning);
  const check =
    removed === 'old' ? 'that the chain has your votes with the new key' : 'that no transaction has named it';
  await confirm(
    chainId,
    `This cosigner's share of the ${removed} key ${address} is destroyed for ${chainId}. Check first ${check}.`,
    options,
    context,
  );
  await ask(options, '/keys/remove', DONE, request(false));
  const { json, text } = await describeRemoval(options.home, chainId, address);
  return {
    json: { chainId, address, removed, ...json },
    text,
    next: [
      { text: 'Do the same on every cosigner, and take nextKey out of quorumsign.yaml', onlyByHand: true },
      { text: 'Then back up again, because older backups still have that key', command: ['backup'] },
    ],
  };
}

/** Finishes the removal of an old key in a home whose cosigner cannot run. @throws Problem `STORE_LOCKED` while it runs */
async function removeStopped(
  { chainId, address, evenIfActive }: Pick<Input<'keys remove'>, 'chainId' | 'address' | 'evenIfActive'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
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
  return {
    json: { chainId, address, removed: 'old', ...json },
    text,
  };
}

/** A key is not gone while another chain of the home has a share of it. */
async function describeRemoval(
  home: string,
  chainId: string,
  address: string,
): Promise<{ readonly json: { readonly keptBy?: readonly string[] }; readonly text: string }> {
  const keptBy = await chainsWithKey(home, address);
  if (keptBy.length === 0)
    return { json: {}, text: `the share of ${address} is destroyed here, and ${chainId} has one key` };
  return {
    json: { keptBy },
    text: `${chainId} has one key. ${address} still exists: this home keeps a share of it for ${keptBy.join(', ')}`,
  };
}
