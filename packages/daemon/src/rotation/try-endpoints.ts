/** Asks the endpoints what a rotation will ask them, while the operator can still change something. */

import type { Clock } from '@quorumsign/base';
import type { ChainView } from '../chain-watch/chain-watch.js';
import type { OneEndpoint, Unanswered } from './ask-endpoints.js';
import { readUpdates, readValidators } from './read-validators.js';
import { waitMsMax } from './switch-finder.js';

export interface Trial {
  readonly endpoint: string;
  /** Of its newest validator set. */
  readonly height: bigint;
  /** How long that set took. */
  readonly ms: number;
  readonly hasResults: boolean;
}

export async function tryEndpoint(one: OneEndpoint, chainId: string, clock: Clock): Promise<Trial | Unanswered> {
  const { endpoint } = one;
  // The watch keeps its connections open, so the dial must not count.
  await one.request(chainId, 'status', {});
  const startMs = clock.nowMs();
  const set = await readValidators(one, chainId, undefined);
  if (set === undefined) return { endpoint, problem: 'its list of validators cannot be read' };
  const ms = Math.round(clock.nowMs() - startMs);
  // The newest block may not be executed yet.
  const updates = await readUpdates(one, chainId, set.height > 2n ? set.height - 2n : 1n).catch(() => undefined);
  return { endpoint, height: set.height, ms, hasResults: updates !== undefined };
}

/** Pure. @returns warnings; none if every endpoint would show the switch in time */
export function judgeTrials(
  trials: readonly (Trial | Unanswered)[],
  view: Pick<ChainView, 'isNeeded' | 'endpoints'> | undefined,
  signedHeight: bigint,
): string[] {
  const stateOf = (endpoint: string) => view?.endpoints.find(({ name }) => name === endpoint);
  const faultOf = (trial: Trial | Unanswered): string | undefined => {
    if ('problem' in trial) return trial.problem;
    const { state, problem } = stateOf(trial.endpoint) ?? {};
    if (state !== 'live' && problem !== undefined) return problem;
    if (trial.height < signedHeight)
      return `it is at height ${trial.height - 1n}, and the validator votes at ${signedHeight}`;
    if (trial.hasResults || trial.ms <= waitMsMax(view?.isNeeded) / 2) return undefined;
    return `it gives no block results, and takes ${trial.ms} ms for the validator set`;
  };
  const faults = trials.flatMap((trial) => {
    const fault = faultOf(trial);
    return fault === undefined ? [] : `${trial.endpoint} may show the switch too late: ${fault}`;
  });
  if (faults.length === 0 || faults.length < trials.length) return faults;
  const cost = view?.isNeeded === true ? 'halt the chain' : 'cost votes';
  return [
    ...faults,
    `Do not send the transaction yet, because the switch could ${cost}. Add a current node with discard_abci_responses = false to rpc, and run this command again`,
  ];
}
