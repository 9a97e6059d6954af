/**
 * The highest signed message of each key and chain, which Redis keeps beside the stream. It helps
 * if the disks of all cosigners were set back at once.
 */

import { checkLine, type HistoryEntry, type OnNewer, parseEntry } from '@quorumsign/home/history';
import type { RedisClient } from './connection.js';
import { keysOf } from './stream.js';

const HEIGHT_DIGITS = 19;
const ROUND_DIGITS = 10;
const STEPS = ['proposal', 'prevote', 'precommit'];

export type Signed = HistoryEntry & { readonly kind: 'signed' };

export interface SignedBy {
  readonly chain: string;
  /** Public key of the validator, base64. Two validators may sign for one chain. */
  readonly key: string;
  /** The chain's reset number; default 0. Each has its own message, so an old one lifts no mark. */
  readonly reset?: number | undefined;
}

export function fieldOf({ chain, key, reset = 0 }: SignedBy): string {
  return reset === 0 ? `${chain}/${key}` : `${chain}/${key}/${reset}`;
}

/** Texts that sort as height, round and step do. All have the same length. */
export function orderOf({ height, round, step }: Signed): string {
  return `${height.padStart(HEIGHT_DIGITS, '0')}.${String(round).padStart(ROUND_DIGITS, '0')}.${STEPS.indexOf(step)}`;
}

/** @returns those that Redis knows, in any order. Nothing about them was checked */
export async function readHighestSigned(
  client: RedisClient,
  stream: string,
  wanted: readonly SignedBy[],
  onNewer?: OnNewer,
): Promise<Signed[]> {
  const found = await client.run((redis) => redis.hmget(keysOf(stream).signed, ...wanted.map(fieldOf)));
  return wanted.flatMap(({ chain }, index) => {
    const text = found[index];
    const line = text?.slice(text.indexOf(' ') + 1) ?? '';
    const newer = checkLine(line, `the last signature of ${chain} in Redis`);
    if (newer !== undefined) onNewer?.(newer);
    const entry = parseEntry(line);
    return entry?.kind === 'signed' ? [entry] : [];
  });
}

/** For a chain that begins again with the same id. */
export async function forgetSigned(client: RedisClient, stream: string, forgotten: readonly SignedBy[]): Promise<void> {
  await client.run((redis) => redis.hdel(keysOf(stream).signed, ...forgotten.map(fieldOf)));
}
