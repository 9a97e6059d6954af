/**
 * Asks every endpoint of a chain which of its two keys are in the validator set. The chain watch
 * would give only the first answer, and a stopped cosigner has none.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { HttpRpcClient, type RpcParams } from '@quorumsign/chain-watch';
import { type Config, readEndpoints } from '@quorumsign/home';
import { systemClock as clock } from '@quorumsign/runtime';
import { z } from 'zod';
import type { DaemonContext } from '../context.js';
import { openNames } from '../names.js';
import { isCurrent, type SetAnswer } from './check-removal.js';
import { readValidators } from './read-validators.js';

/** A healthy endpoint passes the height of the last vote within a block. */
const LOOKS_MAX = 16;
const PAUSE_MS = 500;
const ASK_MS_MAX = 20_000;

const commitSchema = z.object({
  signed_header: z.object({ header: z.object({ chain_id: z.string(), time: z.iso.datetime({ offset: true }) }) }),
});

export interface SetQuestion {
  readonly home: string;
  readonly config: Config;
  readonly chainId: string;
  /** The addresses of the two keys. */
  readonly old: string;
  readonly next: string;
  readonly signedHeight?: bigint;
}

/** Ends within about 20 s. @throws KeystoreError, HomeError `FILE` for the files that `rpc` names */
export async function askForSets(
  question: SetQuestion,
  context: Pick<DaemonContext, 'environment' | 'now'>,
): Promise<SetAnswer[]> {
  const { home, config, chainId, signedHeight } = question;
  const endpoints = await readEndpoints(home, config.chains.find((each) => each.chainId === chainId) ?? {});
  if (endpoints.length === 0) return [];
  const { addressBook, close } = openNames(context);
  const asked = endpoints.map(async (endpoint): Promise<SetAnswer> => {
    const client = new HttpRpcClient(endpoint, { clock, addressBook });
    AbortSignal.timeout(ASK_MS_MAX).addEventListener('abort', () => client.close());
    try {
      for (let look = 1; ; look++) {
        const answer = await askOne(client, endpoint.name, question, context.now());
        const isAlmostThere = 'has' in answer && answer.height === signedHeight && isCurrent(answer);
        if (!isAlmostThere || look === LOOKS_MAX) return answer;
        await sleep(PAUSE_MS);
      }
    } catch (error) {
      return { endpoint: endpoint.name, problem: error instanceof Error ? error.message : String(error) };
    } finally {
      client.close();
    }
  });
  return await Promise.all(asked).finally(close);
}

async function askOne(
  client: HttpRpcClient,
  endpoint: string,
  { chainId, old, next }: SetQuestion,
  now: Date,
): Promise<SetAnswer> {
  const request = async (_: string, method: string, params: RpcParams) => ({
    endpoint,
    result: await client.call(method, params),
  });
  const set = await readValidators({ request }, chainId, undefined);
  if (set === undefined) return { endpoint, problem: 'its list of validators cannot be read' };
  // By its height: behind a load balancer, the newest block may be that of another node.
  const commit = await client.call('commit', { height: `${set.height > 1n ? set.height - 1n : 1n}` });
  const header = commitSchema.safeParse(commit).data?.signed_header.header;
  if (header?.chain_id !== chainId) return { endpoint, problem: `it shows no block of ${chainId}` };
  const has = { old: set.addresses.has(old), next: set.addresses.has(next) };
  return { endpoint, height: set.height, ageMs: now.getTime() - Date.parse(header.time), has };
}
