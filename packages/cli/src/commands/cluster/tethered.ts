/** The machine's side of a command with `--file`: it runs only while the operator's command does. */

import { holdTether, inputAsFile } from '@quorumsign/home/apply';
import type { Command } from 'commander';
import type { CommandContext, GlobalOptions } from '../../context.js';

/** Returns when the command may begin. */
export async function tether(command: Command, { home }: GlobalOptions, context: CommandContext): Promise<void> {
  if (context.caller === undefined) return;
  const input = await holdTether({ ...context, ...context.caller() });
  const flag = command.name() === 'add-seed' ? 'sealed' : 'state';
  if (input.length > 0) command.setOptionValue(flag, inputAsFile(home, input));
}
