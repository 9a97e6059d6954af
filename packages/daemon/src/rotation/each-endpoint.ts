/**
 * Puts a question to every endpoint of a chain. The chain watch would give only the first answer, and a
 * stopped cosigner has none.
 */

import { systemClock as clock, messageOf } from '@quorumsign/base';
import { type ConfiguredHome, openNames, readEndpoints } from '@quorumsign/home';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import { PacedClient } from '../chain-watch/rpc/paced-client.js';
import { HttpRpcClient } from '../chain-watch/rpc/rpc-client.js';
import type { DaemonContext } from '../context.js';

const ASK_MS_MAX = 20_000;

/** Unlike the watch's `request`, this one rejects. */
export interface OneEndpoint extends Pick<ChainWatch, 'request'> {
  readonly endpoint: string;
}

export interface Unanswered {
  readonly endpoint: string;
  readonly problem: string;
}

/** Ends within about 20 s. @throws KeystoreError, Problem `FILE` for the files that `rpc` names */
export async function askEachEndpoint<T>(
  { home, config, chainId }: ConfiguredHome & { readonly chainId: string },
  context: Pick<DaemonContext, 'environment'>,
  ask: (one: OneEndpoint) => Promise<T>,
): Promise<(T | Unanswered)[]> {
  const endpoints = await readEndpoints(home, config.chains.find((each) => each.chainId === chainId) ?? {});
  if (endpoints.length === 0) return [];
  const { addressBook, close } = openNames(context);
  const asked = endpoints.map(async (each): Promise<T | Unanswered> => {
    const endpoint = each.name;
    const client = new PacedClient(new HttpRpcClient(each, { clock, addressBook }), clock);
    AbortSignal.timeout(ASK_MS_MAX).addEventListener('abort', () => client.close());
    try {
      return await ask({
        endpoint,
        request: async (_, method, params) => ({ endpoint, result: await client.call(method, params) }),
      });
    } catch (error) {
      return { endpoint, problem: messageOf(error) };
    } finally {
      client.close();
    }
  });
  return await Promise.all(asked).finally(close);
}
