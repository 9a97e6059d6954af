/** What the checks of a home are given, and the forms of their results. */

import { messageOf } from '@quorumsign/base';
import { type BadChain, type Config, type CurrentEpoch, readCurrentEpoch } from '@quorumsign/home';
import type { DaemonContext } from '../../context.js';
import type { Found } from '../found.js';

export interface HomeFacts extends Pick<DaemonContext, 'environment'> {
  readonly home: string;
  /** In a running cosigner, this is the configuration in use, whatever the file says by now. */
  readonly config: Config;
  readonly now: Date;
  readonly isRunning: boolean;
  /** The round trips that the running cosigner has measured. */
  readonly peers: readonly { readonly name: string; readonly rttMs: number | null }[];
  /** The bad entries of the file. It rejects if the whole file is unusable. */
  badEntries(): Promise<readonly BadChain[]>;
  /** It reads the store once for all checks. Undefined: a newcomer. */
  epoch(): Promise<CurrentEpoch | undefined>;
}

export function homeFacts(
  given: Pick<HomeFacts, 'home' | 'config'> & Partial<Pick<HomeFacts, 'isRunning' | 'peers' | 'badEntries'>>,
  context: Pick<DaemonContext, 'environment' | 'now'>,
): HomeFacts {
  let epoch: Promise<CurrentEpoch | undefined> | undefined;
  return {
    isRunning: false,
    peers: [],
    badEntries: async () => [],
    ...given,
    environment: context.environment,
    now: context.now(),
    epoch: () => (epoch ??= readCurrentEpoch(given.home, given.config)),
  };
}

/** The check `epoch` reports why there is none. */
export function knownEpoch(facts: HomeFacts): Promise<CurrentEpoch | undefined> {
  return facts.epoch().catch(() => undefined);
}

export function failure(error: unknown, chainId?: string): Found {
  return { severity: 'critical', chainId, cause: messageOf(error), error };
}

/** For work whose only result is what it throws. */
export function attempt(work: Promise<unknown>, chainId?: string): Promise<Found[]> {
  return work.then(
    () => [],
    (error: unknown) => [failure(error, chainId)],
  );
}

export function warnings(texts: readonly (string | undefined)[]): Found[] {
  return texts.flatMap((cause) => (cause === undefined ? [] : { severity: 'warning', cause }));
}

/** `doctor` also shows what is in order. */
export function fine(cause: string): Found {
  return { severity: 'note', cause };
}
