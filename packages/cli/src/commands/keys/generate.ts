/**
 * `keys generate`. For a chain with `key: generate`, all running cosigners make a key together, and nobody ever has
 * it whole. Any other key is made and split on this machine.
 */

import { usageError } from '@quorumsign/base';
import { assertNoOldKey, publicKeyForms } from '@quorumsign/home';
import { z } from 'zod';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../../context.js';
import { ask } from '../ask-cosigner.js';
import { loadCommandConfig } from '../usable-config.js';
import { splitKeys } from './split.js';

/** A run that does not come to its end gives up before. */
const GENERATE_MS_MAX = 60_000;

/** Base64. */
const madeSchema = z.object({ publicKey: z.string() });

/** @throws Problem `USAGE`, `REFUSED`; and as `splitKeys` */
export async function keysGenerate(
  flags: Input<'keys generate'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { chainId, out, helm, homeKey, floor, plaintextShares } = flags;
  // A request from another computer must never leave a whole key, or all of its shares, on this machine.
  if (options.isRemote) return await makeTogether(chainId, options);
  if ((out ?? helm) !== undefined || !(await isMadeTogether(chainId, options, context)))
    return await splitKeys(flags, options, context);
  const leaveOut = (what: string) =>
    usageError(`The cosigners make the key of ${chainId} together, so leave out ${what}.`);
  if (homeKey?.length) throw leaveOut('--home-key');
  if (floor !== undefined || plaintextShares) throw leaveOut('--floor and --plaintext-shares');
  return await makeTogether(chainId, options);
}

/**
 * Decides who makes the key if the operator has named no folder for shares. If it is this machine,
 * the operator is told so: the chain may have been left out of quorumsign.yaml by mistake.
 *
 * @throws Problem `HOME` if the chain has a key that was left behind, `USAGE` if it is listed
 *   without `key: generate`
 */
async function isMadeTogether(chainId: string, options: GlobalOptions, context: CommandContext): Promise<boolean> {
  const { config } = await loadCommandConfig(options.home, context, [chainId]);
  await assertNoOldKey({ home: options.home, config }, chainId);
  const chain = config.chains.find((each) => each.chainId === chainId);
  if (chain?.key === 'generate') return true;
  const together = 'The cosigners make a key together only for a chain that has key: generate in every quorumsign.yaml';
  if (chain !== undefined)
    throw usageError(`${chainId} is in quorumsign.yaml already, so no key was made. ${together}`);
  context.stderr.write(
    withoutControls(
      `${chainId} is not in quorumsign.yaml, so this machine makes its key, whole for a moment. ${together}\n`,
    ),
  );
  return false;
}

/**
 * @throws Problem `REFUSED` with the reason why there is no key; Problem `ADMIN_UNREACHABLE`
 */
async function makeTogether(chainId: string, options: GlobalOptions): Promise<CommandAnswer> {
  const { publicKey } = await ask(options, '/keys/generate', madeSchema, {
    body: { chainId },
    timeoutMs: GENERATE_MS_MAX,
  });
  const { address } = publicKeyForms(Buffer.from(publicKey, 'base64'));
  return {
    json: { chainId, address, publicKey },
    text: `the cosigners have made the key of ${chainId}, and sign with it\naddress    ${address}\npublic key ${publicKey}`,
    next: [{ text: 'Back up every home now, because the key exists nowhere else', command: ['backup'] }],
  };
}
