/** `keys switch`: from which height the next key of a chain signs. */

import { usageError } from '@quorumsign/base';
import { z } from 'zod';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { GlobalOptions } from '../../context.js';
import { ask } from '../ask-cosigner.js';

/** Heights are 64-bit integers with a sign. */
const HEIGHT_MAX = 2n ** 63n - 1n;

const switchedSchema = z.object({
  address: z.string(),
  isNeeded: z.boolean().optional(),
  unconfirmed: z.array(z.string()),
});

/** @throws Problem `USAGE`, `REFUSED`, `ADMIN_UNREACHABLE` */
export async function keysSwitch(
  { chainId, height: given }: Input<'keys switch'>,
  options: GlobalOptions,
): Promise<CommandAnswer> {
  const height = given === 'auto' ? null : given === 'now' ? '1' : given;
  if (height !== null && !(/^[1-9][0-9]{0,18}$/.test(height) && BigInt(height) <= HEIGHT_MAX))
    throw usageError(`--height takes the first height of the next key, now or auto, and not ${JSON.stringify(given)}`);
  const { address, unconfirmed, isNeeded } = await ask(options, '/keys/switch', switchedSchema, {
    body: { chainId, height },
  });
  const when =
    height === null ? 'when an RPC endpoint shows it' : given === 'now' ? 'from now on' : `from height ${height}`;
  const lines = [`${chainId} signs with ${address} ${when}`];
  if (isNeeded !== false)
    lines.push('If the chain has halted at the switch, restart the node too: it asks for the key once at each height');
  if (unconfirmed.length > 0)
    lines.push(
      `Not confirmed by ${unconfirmed.join(', ')}. A cosigner that has the key hears of it when it is connected: see quorumsign status`,
    );
  return {
    json: { chainId, address, fromHeight: height, unconfirmed },
    text: lines.join('\n'),
  };
}
