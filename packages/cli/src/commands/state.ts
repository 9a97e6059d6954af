/** `state show`, `state allow-jump` and `store init`. */

import { resolve } from 'node:path';
import { initStore, parseHeight, readState } from '@quorumsign/home';
import { formatHrs } from '@quorumsign/sign-state';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { ask, DONE } from './ask-cosigner.js';
import { confirm } from './confirm.js';

/**
 * The highest height, round and step for each chain, read from the store. The store may be in use.
 *
 * @throws Problem `FILE`, `store`
 */
export async function stateShow(_input: object, options: GlobalOptions): Promise<CommandAnswer> {
  const { position, marks, holds } = await readState(options.home);
  const lines = marks.map((mark) => `${mark.chainId}  ${formatHrs(mark)}`);
  return {
    json: { position, chains: marks, holds },
    text: [
      lines.join('\n') || 'nothing signed, no floor',
      ...holds.map(({ chainId, cause }) => `${chainId}  held (${cause}), until quorumsign resume`),
    ].join('\n'),
  };
}

/**
 * Tells the running cosigner that a chain is at a certain height, and so overrides what it assumes.
 *
 * @throws Problem `USAGE`, `REFUSED`, `ADMIN_UNREACHABLE`
 */
export async function stateAllowJump(
  { chainId, to }: Input<'state allow-jump'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const height = parseHeight(to, { flag: '--to' });
  await confirm(
    chainId,
    `From now on this cosigner signs for ${chainId} up to height ${height} and a little above. If the chain is not there, every vote up to ` +
      'that height can be lost for good: a cosigner never signs below what it has signed. Take the height from a node that you trust.',
    options,
    context,
  );
  await ask(options, '/state/allow-jump', DONE, { body: { chainId, height: height.toString() } });
  return {
    json: { chainId, height: height.toString() },
    text: `${chainId} is now assumed to be at height ${height}, or where this cosigner has signed, if that is higher`,
    next: [{ text: 'Run the same on every other cosigner', onlyByHand: true }],
  };
}

/**
 * Makes the first store of a cosigner whose volume is still empty.
 *
 * @throws Problem `USAGE`, `CHAIN_FLOOR_MISSING`, `STORE_EXISTS`, …
 */
export async function storeInit(
  flags: Input<'store init'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { cosigner, marks } = await initStore(context, { home: options.home, neverSigned: flags.neverSigned });
  return {
    json: {
      cosigner,
      floors: marks.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
    },
    text: `${cosigner} has its first store. It takes part when it has heard from all other cosigners, and none of them remembers an earlier one: quorumsign start --home ${resolve(options.home)}`,
  };
}
