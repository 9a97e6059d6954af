/**
 * The record of a chain's lives (`resets/chain-lives.ts`). It voids the mark and the height budget
 * that the chain had before it. So the new mark, if there is one, follows it in the same batch.
 */

import { FORMATS } from '@quorumsign/base';
import { decodeMarkRecord, encodeMarkRecord } from '@quorumsign/sign-state';
import { LivesRecord } from '../../gen/cosigner/cosigner.js';
import type { ChainLives, Lives } from '../resets/chain-lives.js';
import type { CoreRecord } from '../types.js';

export const RECORD_LIVES = 12;

export function livesRecord(chainId: string, { life, others, resetMs, floor, batches }: ChainLives): CoreRecord {
  const payload = LivesRecord.encode({
    version: FORMATS.reset.version,
    chainId,
    life,
    others: [...others].map(([of, mark]) => ({ life: of, mark: encodeMarkRecord(mark) })),
    resetMs: BigInt(Math.trunc(resetMs)),
    floor,
    batches,
  }).finish();
  return { type: RECORD_LIVES, payload };
}

export function livesRecords(lives: Lives | undefined): CoreRecord[] {
  return [...(lives ?? [])].map(([chainId, each]) => livesRecord(chainId, each));
}

export function decodeLivesRecord(payload: Uint8Array): ChainLives & { readonly chainId: string } {
  const { chainId, life, others, resetMs, floor, batches } = LivesRecord.decode(payload);
  const marks = new Map(others.map(({ life: of, mark }) => [of, decodeMarkRecord(mark)]));
  return { chainId, life, others: marks, resetMs: Number(resetMs), floor, batches };
}
