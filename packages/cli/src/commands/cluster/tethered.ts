/** The machine's side of a command with `--file`: it runs only while the operator's command does. */

import { openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { holdTether } from '@quorumsign/home/apply';
import type { Command } from 'commander';
import type { CommandContext, GlobalOptions } from '../../context.js';

/** Returns when the command may begin. */
export async function tether(command: Command, { home }: GlobalOptions, context: CommandContext): Promise<void> {
  if (context.caller === undefined) return;
  const state = await holdTether({ ...context, ...context.caller() });
  if (state.length === 0) return;
  // The standard input stays open, so the state is read from a file that has no name any more. A
  // pod can write only to its home.
  const file = join(home, `state.${process.pid}.tmp`);
  try {
    writeFileSync(file, state, { mode: 0o600 });
    command.setOptionValue('state', `/dev/fd/${openSync(file, 'r')}`);
  } finally {
    rmSync(file, { force: true });
  }
}
