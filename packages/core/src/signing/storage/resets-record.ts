/**
 * The record of a chain's resets (`resets/chain-resets.ts`). It voids the mark and the height budget
 * that the chain had before it. So the new mark, if there is one, follows it in the same batch.
 */

import { FORMATS } from '@quorumsign/base';
import { decodeMarkRecord, encodeMarkRecord } from '@quorumsign/sign-state';
import { LivesRecord } from '../../gen/cosigner/cosigner.js';
import type { ChainResets, ResetsByChain } from '../resets/chain-resets.js';
import type { CoreRecord } from '../types.js';

export const RECORD_RESETS = 12;

export function resetsRecord(
  chainId: string,
  { resetNumber, others, resetMs, floor, batches }: ChainResets,
): CoreRecord {
  const payload = LivesRecord.encode({
    version: FORMATS.reset.version,
    chainId,
    life: resetNumber,
    others: [...others].map(([of, mark]) => ({ life: of, mark: encodeMarkRecord(mark) })),
    resetMs: BigInt(Math.trunc(resetMs)),
    floor,
    batches,
  }).finish();
  return { type: RECORD_RESETS, payload };
}

export function resetsRecords(resets: ResetsByChain | undefined): CoreRecord[] {
  return [...(resets ?? [])].map(([chainId, each]) => resetsRecord(chainId, each));
}

export function decodeResetsRecord(payload: Uint8Array): ChainResets & { readonly chainId: string } {
  const { chainId, life: resetNumber, others, resetMs, floor, batches } = LivesRecord.decode(payload);
  const marks = new Map(others.map(({ life: of, mark }) => [of, decodeMarkRecord(mark)]));
  return { chainId, resetNumber, others: marks, resetMs: Number(resetMs), floor, batches };
}
