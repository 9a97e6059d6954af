/** `start`: runs one cosigner in the foreground. */

import type { ExitCode } from '@quorumsign/base';
import { runCosigner } from '@quorumsign/daemon';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { VERSION } from '../version.js';

export function start(flags: Input<'start'>, options: GlobalOptions, context: CommandContext): Promise<ExitCode> {
  const { home, logLevel, logFormat } = options;
  return runCosigner({ ...flags, home, logLevel, logFormat, version: VERSION }, context);
}
