/** Asks the operator before a command that can do harm. */

import { refused, usageError } from '@quorumsign/base';
import type { CommandContext, GlobalOptions } from '../context.js';

/** Before a command that can lead to a double signature. @throws Problem `USAGE` if neither the chain id is typed nor `--yes` is given */
export async function confirm(
  chainId: string,
  risk: string,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  if (!options.isRemote) context.stderr.write(`!! ${risk}\n`);
  if (options.yes) return;
  const typed = await context.prompt?.(`Type ${chainId} to go on: `);
  if (typed === chainId) return;
  if (typed === undefined) throw usageError('there is no terminal to ask at; give --yes. Nothing was changed');
  throw usageError(`you typed ${JSON.stringify(typed)}, not ${chainId}; nothing was changed`);
}

/** @param ifNot - the refusal after any answer but yes. @throws Problem `USAGE` without a terminal; `REFUSED` */
export async function confirmYes(question: string, ifNot: string, { prompt }: CommandContext): Promise<void> {
  if (prompt === undefined) throw usageError('there is no terminal to ask at; give --yes');
  if (!/^y(es)?$/i.test((await prompt(`${question} [y/N] `)).trim())) throw refused(ifNot);
}
