/** Runs a command line and then ends the process. */

import type { ExitCode } from '@quorumsign/base';
import type { CommandContext } from './context.js';
import { run } from './program.js';

/**
 * Runs a command and ends the process, even if something is still open. Otherwise a cosigner that
 * stopped for safety would keep its connections with nodes. It would answer their pings but sign
 * nothing, and no supervisor would restart it.
 *
 * @param exit - ends the process
 */
export async function main(
  args: readonly string[],
  context: CommandContext,
  exit: (code: ExitCode) => void,
): Promise<void> {
  exit(await run(args, context));
}
