/** Opens a port or a socket, with the same error for every server. */

import { once } from 'node:events';
import type { ListenOptions, Server } from 'node:net';
import { Problem } from '@quorumsign/base';
import { reasonOf } from './socket-errors.js';

/**
 * @param address - for the message
 * @param code - `LISTEN` is for the port of the peers. The table of problems has its next step
 */
export async function listen(
  server: Server,
  options: ListenOptions,
  address: string,
  code: 'LISTEN' | 'LISTEN_FAILED' = 'LISTEN_FAILED',
): Promise<void> {
  await once(server.listen(options), 'listening').catch((cause: unknown) => {
    const next = code === 'LISTEN' ? '' : '; free that address or configure another';
    throw new Problem(code, `cannot listen on ${address}: ${reasonOf(cause)}${next}`, { cause });
  });
}
