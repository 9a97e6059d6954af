/** What the checks of a home are given. */

import { type BadChain, type Config, type CurrentEpoch, readCurrentEpoch } from '@quorumsign/home';
import type { DaemonContext } from '../../context.js';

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
