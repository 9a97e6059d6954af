/** What one cosigner writes for a plan: a folder of shares, and then a store. */

import { NOTHING } from '../signing/bytes.js';
import type { Epoch } from '../signing/epoch.js';
import { encodeSnapshotData } from '../signing/replication/entry-data.js';
import { resetNumberOf, sentResetNumber } from '../signing/resets/chain-resets.js';
import { storedRecords } from '../signing/storage/chain-record.js';
import { dumpRecords, markRecord, recoveredStoreRecords } from '../signing/storage/records.js';
import { foldRecords } from '../signing/storage/replay.js';
import { resetsRecords } from '../signing/storage/resets-record.js';
import type { CoreRecord } from '../signing/types.js';
import type { PlannedShares, RecoveryPlan } from './outcome.js';

export interface RecoveredHome {
  /** To be on disk before the store. A further recovery reads `restored` there. */
  readonly shares: Omit<PlannedShares, 'cosigner'> & {
    readonly epoch: Epoch;
    readonly recoveredFrom: readonly Epoch[];
    readonly restored: readonly string[];
  };
  readonly records: readonly CoreRecord[];
}

/** @returns undefined if this cosigner writes nothing, because it does not have the shares */
export function recoveredRecords(plan: RecoveryPlan, cosigner: string): RecoveredHome | undefined {
  const own = plan.shares.find((each) => each.cosigner === cosigner);
  if (own === undefined) return undefined;
  const { epoch, recoveredFrom, restored, gone } = plan;
  const marks = [...plan.otherMarks, ...plan.chains.map(({ mark }) => mark)];
  const records = [
    ...recoveredStoreRecords([], epoch, gone),
    ...resetsRecords(plan.resets),
    ...marks.map(markRecord),
    ...storedRecords(plan.records),
  ];
  return {
    shares: { sources: own.sources, chainIds: own.chainIds, epoch, recoveredFrom, restored },
    records: begun(records, plan),
  };
}

/**
 * The store says when its epoch began, and the cosigners then refresh their shares. All logs begin with
 * the same snapshot, which has the signatures that a halted chain may ask for again.
 */
function begun(records: readonly CoreRecord[], { chains, timeMs }: RecoveryPlan): CoreRecord[] {
  const store = { ...foldRecords(records), begunMs: Math.max(1, timeMs) };
  const results = chains.flatMap(({ chainId, served }) =>
    served.map((each) => ({
      ...each,
      life: sentResetNumber(resetNumberOf(store, chainId)),
      extensionHash: NOTHING,
      extensionSignature: NOTHING,
    })),
  );
  if (results.length === 0) return dumpRecords(store);
  const snapshot = { index: 1n, term: 1n, data: encodeSnapshotData({ results, intents: [], end: undefined }) };
  return dumpRecords({
    ...store,
    raft: { hardState: { term: 1n, vote: undefined, commit: 1n }, snapshot, entries: [] },
  });
}
