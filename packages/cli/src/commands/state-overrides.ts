/**
 * `state allow-jump` overrides what a cosigner assumes of a chain's height. It prints the risk. At a
 * terminal, it asks the operator to type the chain id.
 */

import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { parseHeight } from '../create/floor.js';
import { ask } from './admin.js';
import { confirm } from './confirm.js';

/**
 * Tells the running cosigner that a chain is at a certain height.
 *
 * @throws Problem `USAGE`, `REFUSED`; ConsoleError `ADMIN_UNREACHABLE`
 */
export async function stateAllowJump(
  chainId: string,
  to: string,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const height = parseHeight(to, { flag: '--to' });
  await confirm(
    chainId,
    `From now on this cosigner signs for ${chainId} up to height ${height} and a little above. If the chain is not there, every vote up to ` +
      'that height can be lost for good: a cosigner never signs below what it has signed. Take the height from a node that you trust.',
    options,
    context,
  );
  await ask(options, { method: 'POST', path: '/state/allow-jump', body: { chainId, height: height.toString() } });
  printAnswer(context, options, {
    json: { chainId, height: height.toString() },
    text: `${chainId} is now assumed to be at height ${height}, or where this cosigner has signed, if that is higher`,
    next: [{ text: 'Run the same on every other cosigner', onlyByHand: true }],
  });
}
