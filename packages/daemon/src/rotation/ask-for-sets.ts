/** Asks every endpoint of a chain which of its two keys are in the validator set. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Config } from '@quorumsign/home';
import { z } from 'zod';
import type { DaemonContext } from '../context.js';
import { isCurrent, type SetAnswer } from './check-removal.js';
import { askEachEndpoint, type OneEndpoint } from './each-endpoint.js';
import { readValidators } from './read-validators.js';

/** A healthy endpoint passes the height of the last vote within a block. */
const LOOKS_MAX = 16;
const PAUSE_MS = 500;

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

/** Ends within about 20 s. @throws KeystoreError, Problem `FILE` for the files that `rpc` names */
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
