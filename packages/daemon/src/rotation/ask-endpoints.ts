/**
 * Puts a question to every endpoint of a chain. The chain watch would give only the first answer, and a
 * stopped cosigner has none.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock as clock, messageOf } from '@quorumsign/base';
import { type ConfiguredHome, openNames, readEndpoints } from '@quorumsign/home';
import { z } from 'zod';
import type { ChainWatch } from '../chain-watch/chain-watch.js';
import { PacedClient } from '../chain-watch/rpc/paced-client.js';
import { HttpRpcClient } from '../chain-watch/rpc/rpc-client.js';
import type { DaemonContext } from '../context.js';
import { isCurrent, type SetAnswer } from './check-removal.js';
import { readValidators } from './read-validators.js';

const ASK_MS_MAX = 20_000;

/** Unlike the watch's `request`, this one rejects. */
export interface OneEndpoint extends Pick<ChainWatch, 'request'> {
  readonly endpoint: string;
}

export interface Unanswered {
  readonly endpoint: string;
  readonly problem: string;
}

/** Ends within about 20 s. @throws Problem `key`, `FILE` for the files that `rpc` names */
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

/** A healthy endpoint passes the height of the last vote within a block. */
const LOOKS_MAX = 16;
const PAUSE_MS = 500;

const commitSchema = z.object({
  signed_header: z.object({ header: z.object({ chain_id: z.string(), time: z.iso.datetime({ offset: true }) }) }),
});

export interface SetQuestion extends ConfiguredHome {
  readonly chainId: string;
  /** The addresses of the two keys. */
  readonly old: string;
  readonly next: string;
  readonly signedHeight?: bigint;
}

/**
 * Asks every endpoint of a chain which of its two keys are in the validator set.
 *
 * Ends within about 20 s. @throws Problem `key`, `FILE` for the files that `rpc` names
 */
export async function askForSets(
  question: SetQuestion,
  context: Pick<DaemonContext, 'environment' | 'now'>,
): Promise<SetAnswer[]> {
  return await askEachEndpoint(question, context, async (one): Promise<SetAnswer> => {
    for (let look = 1; ; look++) {
      const answer = await askOne(one, question, context.now());
      const isAlmostThere = 'has' in answer && answer.height === question.signedHeight && isCurrent(answer);
      if (!isAlmostThere || look === LOOKS_MAX) return answer;
      await sleep(PAUSE_MS);
    }
  });
}

async function askOne(
  { endpoint, request }: OneEndpoint,
  { chainId, old, next }: SetQuestion,
  now: Date,
): Promise<SetAnswer> {
  const set = await readValidators({ request }, chainId, undefined);
  if (set === undefined) return { endpoint, problem: 'its list of validators cannot be read' };
  // By its height: behind a load balancer, the newest block may be that of another node.
  const commit = await request(chainId, 'commit', { height: `${set.height > 1n ? set.height - 1n : 1n}` });
  const header = commitSchema.safeParse('result' in commit && commit.result).data?.signed_header.header;
  if (header?.chain_id !== chainId) return { endpoint, problem: `it shows no block of ${chainId}` };
  const has = { old: set.addresses.has(old), next: set.addresses.has(next) };
  return { endpoint, height: set.height, ageMs: now.getTime() - Date.parse(header.time), has };
}
