/**
 * Connects to the Redis of `audit.redis`. Redis gets the history, and keeps the highest signed
 * message of each chain.
 */

import { type Logger, messageOf, Problem, systemClock } from '@quorumsign/base';
import { type KeyShareSet, neverSignedBudget, type ResetsByChain } from '@quorumsign/core';
import { type Config, createVerifier, homePaths, type RedisConfig } from '@quorumsign/home';
import { chainOfKeyId, compareHrs, type MarkRecord, tryParseSignBytes } from '@quorumsign/sign-state';
import { RedisThread } from '../redis/redis-thread.js';
import { readRedisSettings } from './redis-files.js';

export { readRedisSettings } from './redis-files.js';

/** A start waits at most this long for Redis. */
const START_MS_MAX = 3000;
/** `state reset` waits longer, because it must not go on without an answer. */
const FORGET_MS_MAX = 5000;

const verify = createVerifier();

/**
 * Begins to connect, and to send the history.
 *
 * @throws Problem `key`, `FILE` for a file that cannot be used
 */
export async function startRedis(
  home: string,
  { cluster, cosigner }: Config,
  redis: RedisConfig,
  { openedAt, logger }: { readonly openedAt: Date; readonly logger: Pick<Logger, 'info' | 'warn'> },
): Promise<RedisThread> {
  const settings = await readRedisSettings(home, cosigner, redis);
  const { stream, maxLength } = redis;
  const { history: directory } = homePaths(home);
  return new RedisThread(
    { settings, stream, cluster, cosigner, directory, maxLength, openedAt },
    { clock: systemClock, logger },
  );
}

export interface RememberedOptions {
  /** The latest key share set of this home. */
  readonly shareSet: Pick<KeyShareSet, 'chains'> | undefined;
  /** The marks in the store. */
  readonly marks: readonly MarkRecord[];
  /** Of the chains that were reset. */
  readonly resets?: ResetsByChain | undefined;
  /** The height budgets in the store. */
  readonly heights?: ReadonlyMap<string, { readonly openUntilMs?: number | undefined }>;
  readonly now: Date;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
}

/**
 * Returns the signed messages in Redis that are above the marks in the store, by chain. If the
 * disks of all cosigners were set back, only Redis knows them. An attacker who can write to Redis
 * can hide a signature, but cannot make one: each is checked with the validator's key. A store
 * without a mark is new, perhaps because the chain begins again. So it takes only a message that is
 * dated after its own beginning.
 *
 * @throws Error if Redis does not answer soon
 */
export async function signedByRedis(
  thread: Pick<RedisThread, 'readSigned'>,
  { shareSet, marks, resets, heights, now, logger }: RememberedOptions,
): Promise<Map<string, MarkRecord>> {
  const found = new Map<string, MarkRecord>();
  const chains = (shareSet?.chains ?? []).flatMap(({ chainId: keyId, group }) => {
    const chainId = chainOfKeyId(keyId);
    const stored = marks.find((mark) => mark.chainId === chainId);
    const begunMs = resets?.get(chainId)?.resetMs || openedMs(heights?.get(chainId)?.openUntilMs);
    return stored === undefined && begunMs === undefined ? [] : [{ chainId, key: group.groupKey, stored, begunMs }];
  });
  if (chains.length === 0) return found;
  const wanted = chains.map(({ chainId, key }) => ({
    chain: chainId,
    key: Buffer.from(key).toString('base64'),
    reset: resets?.get(chainId)?.resetNumber,
  }));
  for (const entry of await thread.readSigned(wanted, START_MS_MAX)) {
    // Around a rotation, a chain has two keys and one mark.
    const own = chains.filter(({ chainId }) => chainId === entry.chain);
    const [[chain], [signed]] = [own, own.flatMap((each) => signedMark(entry, each, now) ?? [])];
    if (chain === undefined || signed === undefined) {
      logger.warn(
        { chainId: entry.chain },
        'Redis remembers a signature that this validator has not made; somebody has changed it there',
      );
      continue;
    }
    const { chainId, height } = signed;
    const known = found.get(chainId) ?? chain.stored;
    if (known !== undefined && compareHrs(signed, known) <= 0) continue;
    if (chain.stored === undefined && Number(signed.signBytes?.timestamp.seconds) * 1000 < (chain.begunMs ?? 0))
      continue;
    found.set(chainId, signed);
    logger.info(
      { chainId, height: height.toString(), stored: String(chain.stored?.height ?? 0) },
      'Redis remembers a later signature than the store of this cosigner; nothing below it is signed here',
    );
  }
  return found;
}

/** When a store was told that the chain's key has never signed. */
function openedMs(openUntilMs: number | undefined): number | undefined {
  return openUntilMs && openUntilMs - (neverSignedBudget(0).openUntilMs ?? 0);
}

/**
 * Deletes the signed messages in Redis, for a chain that begins again with the same id.
 *
 * @param resets - the reset numbers whose messages go
 * @throws Problem `REFUSED` if Redis does not answer. It may have deleted them all the same
 */
export async function forgetInRedis(
  thread: RedisThread,
  chain: string,
  publicKey: Uint8Array,
  resets: readonly number[],
  nextKey?: Uint8Array,
): Promise<void> {
  const keys = [publicKey, nextKey].flatMap((key) => (key === undefined ? [] : Buffer.from(key).toString('base64')));
  try {
    await thread.forgetSigned(
      resets.flatMap((reset) => keys.map((key) => ({ chain, key, reset }))),
      FORGET_MS_MAX,
    );
  } catch (error) {
    const reason = thread.problem ?? messageOf(error);
    const problem = `Redis does not answer: ${reason}`;
    throw new Problem('REFUSED', problem, { cause: error });
  } finally {
    await thread.close(0);
  }
}

/**
 * Others can write to Redis. They can hide a signature there, but not make one.
 *
 * @param key - the validator's public key, 32 bytes
 * @returns undefined if this key has not signed it, or not as a vote or proposal of this chain
 */
function signedMark(
  entry: { readonly bytes: string; readonly signature: string },
  { chainId, key }: { readonly chainId: string; readonly key: Uint8Array },
  now: Date,
): MarkRecord | undefined {
  const [signBytes, signature] = [Buffer.from(entry.bytes, 'base64'), Buffer.from(entry.signature, 'base64')];
  const message = tryParseSignBytes(signBytes);
  if (message?.chainId !== chainId || !verify(key, signBytes, signature)) return undefined;
  const { height, round, step } = message;
  return { chainId, height, round, step, signBytes: message, timeMs: now.getTime() };
}
