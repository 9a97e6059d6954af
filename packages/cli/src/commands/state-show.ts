/** `state show`: reads the store of a home without starting or changing anything. */

import { readState } from '@quorumsign/home';
import { formatHrs } from '@quorumsign/sign-state';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';

/**
 * The highest height, round and step for each chain, read from the store. The store may be in use.
 *
 * @throws Problem `FILE`; StoreError
 */
export async function stateShow(options: GlobalOptions, context: CommandContext): Promise<void> {
  const { position, marks, holds } = await readState(options.home);
  const lines = marks.map((mark) => `${mark.chainId}  ${formatHrs(mark)}`);
  printAnswer(context, options, {
    json: { position, chains: marks, holds },
    text: [
      lines.join('\n') || 'nothing signed, no floor',
      ...holds.map(({ chainId, cause }) => `${chainId}  held (${cause}), until quorumsign resume`),
    ].join('\n'),
  });
}
