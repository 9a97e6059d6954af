/**
 * Opens the history of a running cosigner. Events go to files in its home, and from there to Redis
 * if one is configured.
 */

import { type Logger, systemClock } from '@quorumsign/base';
import { foldRecords, type KeyShareSet } from '@quorumsign/core';
import { type Config, homePaths } from '@quorumsign/home';
import { type HistoryEvent, HistoryWriter } from '@quorumsign/home/history';
import type { DurableLog } from '@quorumsign/home/store';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { DaemonContext } from '../context.js';
import type { StatusJson } from '../status/status-schema.js';
import { growingLimits } from './history-limits.js';
import { Recent } from './recent.js';

/** A stop waits at most this long for Redis. The next start sends the rest. */
const CLOSE_MS_MAX = 500;

export interface OpenHistory {
  add(event: HistoryEvent): void;
  recent(): StatusJson['recent'];
  /** The history grows with the number of chains. It shrinks only at a start. */
  configure(config: Config): void;
  /** Returns, by chain id, the signed message in Redis if it is above the mark in the store. Rejects without an answer. */
  signedAbove(store: DurableLog, shareSet: Pick<KeyShareSet, 'chains'> | undefined): Promise<Map<string, MarkRecord>>;
  /**
   * Returns the reason why Redis does not get the history. It is undefined if Redis works or is not
   * configured.
   */
  redisProblem(): string | undefined;
  close(): Promise<void>;
}

/**
 * Opens the history. A failure of Redis never keeps the cosigner from signing.
 *
 * @param known - the chains that it has room for
 */
export async function openHistory(
  home: string,
  config: Config,
  logger: Logger,
  context: DaemonContext,
  known: readonly { readonly chainId: string }[] = config.chains,
): Promise<OpenHistory> {
  const { history: directory } = homePaths(home);
  const { redis: settings } = config.audit;
  // Load the client only if needed. Most clusters have no Redis, and the client takes 30 MB of
  // memory.
  const redis = settings && (await import('./redis.js'));
  let problem: string | undefined;
  const thread =
    redis &&
    (await redis.startRedis(home, config, settings, { openedAt: context.now(), logger }).catch((error: Error) => {
      problem = error.message;
      logger.warn({ reason: problem }, 'Redis gets no history; correct this, and restart this cosigner');
    }));
  const limitsWith = growingLimits(config.audit);
  const writer = new HistoryWriter(
    { directory, ...limitsWith(known) },
    { clock: systemClock, date: () => context.now(), logger, written: () => thread?.wake() },
  );
  const recent = new Recent();
  return {
    add(event) {
      writer.add(event);
      recent.add(event, context.now());
    },
    configure: ({ chains }) => writer.setLimits(limitsWith(chains)),
    recent: () => recent.get(),
    async signedAbove(store, shareSet) {
      if (!redis || !thread) return new Map();
      const { marks, resets, heights } = foldRecords(store.recovered.records);
      return redis.signedByRedis(thread, { shareSet, marks, resets, heights, now: context.now(), logger });
    },
    redisProblem: () => problem ?? thread?.problem,
    async close() {
      await writer.close();
      await thread?.close(CLOSE_MS_MAX);
    },
  };
}
