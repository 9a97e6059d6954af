/**
 * Which keys a change of epoch passes on. Only their old shares may be destroyed, so this is the
 * proof that a cosigner hands to its disk.
 */

import type { EpochChange } from '../../gen/cosigner/cosigner.js';
import { RECORD_CHANGE } from '../../signing/storage/records.js';
import { decodeChangeRecord } from '../../signing/storage/replay.js';
import type { CoreRecord, KeyShareSet } from '../../signing/types.js';

/** The public keys that a change passes on; none without a change. */
export function keysPassedOn(change: EpochChange | undefined): Uint8Array[] {
  return change?.chains.flatMap(({ commitments }) => commitments.slice(0, 1)) ?? [];
}

/** The chains of a key share set whose keys a change passes on, under whichever id. */
export function chainsPassedOn({ chains }: KeyShareSet, change: EpochChange | undefined): string[] {
  const keys = new Set(keysPassedOn(change).map((bytes) => bytes.toHex()));
  return chains.filter(({ group }) => keys.has(group.groupKey.toHex())).map(({ chainId }) => chainId);
}

/**
 * The change that has removed the cosigner of this store. The record of the removal does not name
 * it, but the record before does.
 *
 * @returns undefined if the cosigner was not removed, or if a snapshot has replaced that record
 */
export function changeThatRemoved(records: readonly CoreRecord[]): EpochChange | undefined {
  const known = records.filter(({ type }) => type === RECORD_CHANGE).map(({ payload }) => decodeChangeRecord(payload));
  const left = known.at(-1)?.left ?? 0;
  const change = known.findLast((record) => record.left < left)?.changes.at(-1)?.change;
  return change?.epoch === left + 1 ? change : undefined;
}
