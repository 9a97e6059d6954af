/**
 * `keys generate` for a chain with `key: generate`: all running cosigners make a key together, and
 * nobody ever has it whole.
 */

import { usageError } from '@quorumsign/base';
import { assertNoOldKey, publicKeyForms } from '@quorumsign/home';
import { z } from 'zod';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { ask } from '../admin.js';
import { loadCommandConfig } from '../usable-config.js';

/** A run that does not come to its end gives up before. */
const GENERATE_MS_MAX = 60_000;

/** Base64. */
const madeSchema = z.object({ publicKey: z.string() });

/**
 * Decides who makes the key if the operator has named no folder for shares. If it is this machine,
 * the operator is told so: the chain may have been left out of quorumsign.yaml by mistake.
 *
 * @throws Problem `HOME` if the chain has a key that was left behind, `USAGE` if it is listed
 *   without `key: generate`
 */
export async function isMadeTogether(
  chainId: string,
  options: GlobalOptions,
  context: CommandContext,
): Promise<boolean> {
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
 * @throws Problem `REFUSED` with the reason why there is no key; ConsoleError `ADMIN_UNREACHABLE`
 */
export async function keysGenerate(chainId: string, options: GlobalOptions, context: CommandContext): Promise<void> {
  const body = await ask(options, {
    method: 'POST',
    path: '/keys/generate',
    body: { chainId },
    timeoutMs: GENERATE_MS_MAX,
  });
  const { publicKey } = madeSchema.parse(body);
  const { address } = publicKeyForms(Buffer.from(publicKey, 'base64'));
  printAnswer(context, options, {
    json: { chainId, address, publicKey },
    text: `the cosigners have made the key of ${chainId}, and sign with it\naddress    ${address}\npublic key ${publicKey}`,
    next: [{ text: 'Back up every home now, because the key exists nowhere else', command: ['backup'] }],
  });
}
