/** Follows the events of the disks, and keeps the marks that are on each of them. */

import { RECORD_MARK } from '@quorumsign/core';
import { decodeMarkRecord } from '@quorumsign/sign-state';
import { compareHrs, type Hrs } from '../read-sign-bytes.js';
import type { WorldEvent } from '../world-events.js';

const STEPS = ['proposal', 'prevote', 'precommit'] as const;

export interface DurableMark extends Hrs {
  readonly chainId: string;
  readonly signBytes: Uint8Array | undefined;
}

export class DurableMarks {
  readonly #byCosigner = new Map<string, Map<string, DurableMark>>();

  of(cosigner: string): ReadonlyMap<string, DurableMark> {
    return this.#byCosigner.get(cosigner) ?? new Map();
  }

  /** @returns the chain of a mark that is lower now than before, if there is one */
  observe(event: WorldEvent): string | undefined {
    if (event.kind === 'emptied' || event.kind === 'replaced') this.#byCosigner.delete(event.cosigner);
    if (event.kind !== 'synced' && event.kind !== 'compacted' && event.kind !== 'recovered') return undefined;
    const before = this.of(event.cosigner);
    const now = new Map(event.kind === 'synced' ? before : []);
    for (const { type, payload } of event.records) {
      if (type !== RECORD_MARK) continue;
      const { chainId, height, round, step, signBytes } = decodeMarkRecord(payload);
      const number = (STEPS.indexOf(step) + 1) as Hrs['step'];
      now.set(chainId, { height, round: BigInt(round), step: number, chainId, signBytes: signBytes?.bytes });
    }
    this.#byCosigner.set(event.cosigner, now);
    for (const [chainId, mark] of before) {
      const found = now.get(chainId);
      if (found === undefined || compareHrs(found, mark) < 0) return chainId;
    }
    return undefined;
  }
}
