/** Rebuilds a cosigner's state from the records of its store (`records.ts`). */

import { assertKnownVersion, newerRelease, Problem } from '@quorumsign/base';
import { compareHrs, decodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import type { Entry, HardState, Snapshot } from 'raft-ts';
import {
  Admission,
  AdmissionRecord,
  ChangeRecord,
  ClosingRecord,
  EpochRecord,
  HardStateRecord,
  HeightBudgetRecord,
  type KnownStores,
  LogEntry,
  LogSnapshot,
  PauseRecord,
  PeerStoreRecord,
  type StorePosition,
  TruncateRecord,
} from '../../gen/cosigner/cosigner.js';
import { type Epoch, FIRST_EPOCH, isSameEpoch } from '../epoch.js';
import type { ChainResets } from '../resets/chain-resets.js';
import type { CoreRecord } from '../types.js';
import { decodeEntry, decodeSnapshot } from '../wire/log-codec.js';
import { rawField } from '../wire/raw-fields.js';
import { afterMark, type ChainRecord, RECORD_PAUSE, readRecord } from './chain-record.js';
import { firstLayoutOfChanges } from './old-records.js';
import {
  type HeardStores,
  type HeightBudget,
  NO_CHANGES,
  RECORD_ADMISSION,
  RECORD_CHANGE,
  RECORD_CLOSING,
  RECORD_ENTRY,
  RECORD_EPOCH,
  RECORD_HARD_STATE,
  RECORD_HEIGHT_BUDGET,
  RECORD_MARK,
  RECORD_PEER_STORE,
  RECORD_SNAPSHOT,
  RECORD_TRUNCATE,
  type RestoredStore,
} from './records.js';
import { decodeResetsRecord, RECORD_RESETS } from './resets-record.js';

/** The state of an epoch while it is rebuilt. */
interface FoldedEpoch {
  readonly epoch: Epoch;
  readonly begunMs: number;
  hardState: HardState;
  snapshot: Snapshot | undefined;
  entries: Entry[];
  readonly peerStores: Map<string, StorePosition>;
  hearsay?: HeardStores;
  admission: Admission;
  refusal: string;
  lost: readonly string[];
  closedFor: string;
}

function beginEpoch(epoch: Epoch, begunMs: number): FoldedEpoch {
  const hardState = { term: 0n, vote: undefined, commit: 0n };
  const empty = { snapshot: undefined, entries: [], peerStores: new Map(), refusal: '', lost: [], closedFor: '' };
  return { epoch, begunMs, hardState, admission: Admission.ADMITTED, ...empty };
}

/**
 * Looks at all records before any is decoded: beside a newer record, an older one may seem wrong.
 *
 * @throws Problem `NEWER_RELEASE`
 */
export function assertKnownRecords(records: readonly CoreRecord[]): void {
  const origin = 'the store';
  for (const { type, payload } of records) {
    if (type === RECORD_EPOCH) assertKnownVersion('storeRecord', rawField(payload, 4), origin);
    if (type === RECORD_MARK) assertKnownVersion('mark', payload[0], origin);
    if (type === RECORD_SNAPSHOT) assertKnownVersion('logSnapshot', rawField(rawField(payload, 3), 1), origin);
    if (type === RECORD_RESETS) assertKnownVersion('reset', rawField(payload, 1), origin);
    if (type === RECORD_PAUSE) assertKnownVersion('pause', rawField(payload, 1), origin);
    // A batch has a checksum, so no damage makes these.
    if (type > RECORD_PAUSE) throw newerRelease('storeRecord', origin, `type ${type}`);
    const kind = type === RECORD_ENTRY ? rawField(payload, 4) : undefined;
    if (typeof kind === 'number' && kind > 0) throw newerRelease('storeRecord', origin, `entry kind ${kind}`);
  }
}

/** A record that only lists changes of release 3d3ecd5 that are over says nothing today. */
export function decodeChangeRecord(payload: Uint8Array): ChangeRecord {
  return firstLayoutOfChanges(payload) === undefined ? ChangeRecord.decode(payload) : NO_CHANGES;
}

/**
 * Rebuilds the state from recovered records.
 *
 * @throws Problem `NEWER_RELEASE`, `STORE_CONTENT` if the records contradict each other. The store is
 *   then damaged or foreign. Nothing may be signed with it
 */
export function foldRecords(records: readonly CoreRecord[]): RestoredStore {
  assertKnownRecords(records);
  const last = records.findLast(({ type }) => type === RECORD_CHANGE);
  // It may have promised the others to begin the next epoch, with marks that only this record has.
  if (last !== undefined && firstLayoutOfChanges(last.payload) === 'under way')
    throw new Problem(
      'STORE_CONTENT',
      'expected no change of the members that the first release (commit 3d3ecd5) has begun, found one under way; finish it or withdraw from it with that release, and upgrade then',
    );
  const marks = new Map<string, MarkRecord>();
  const heights = new Map<string, HeightBudget>();
  const resets = new Map<string, ChainResets>();
  const chainRecords = new Map<string, ChainRecord>();
  let wasRecovered = false;
  let now = beginEpoch(FIRST_EPOCH, 0);
  let changes = NO_CHANGES;
  for (const { type, payload } of records) {
    switch (type) {
      case RECORD_HARD_STATE: {
        const { term, vote, commit } = HardStateRecord.decode(payload);
        if (term < now.hardState.term) throw damaged(`a term of at least ${now.hardState.term}`, `${term}`);
        now.hardState = { term, vote: vote === '' ? undefined : vote, commit };
        break;
      }
      case RECORD_SNAPSHOT:
        now.snapshot = decodeSnapshot(LogSnapshot.decode(payload));
        // A leader's snapshot replaces the whole log. In a store snapshot, the entries come after
        // this record.
        now.entries = [];
        break;
      case RECORD_TRUNCATE: {
        const { from } = TruncateRecord.decode(payload);
        now.entries = now.entries.filter((entry) => entry.index < from);
        break;
      }
      case RECORD_ENTRY: {
        const wire = LogEntry.decode(payload);
        const entry = decodeEntry(wire);
        if (entry === undefined) throw damaged('an entry of a known kind', `kind ${wire.kind}`);
        const expected = (now.entries.at(-1)?.index ?? now.snapshot?.index ?? 0n) + 1n;
        if (entry.index !== expected) throw damaged(`the entry of index ${expected}`, `${entry.index}`);
        now.entries.push(entry);
        break;
      }
      case RECORD_MARK: {
        const mark = decodeMarkRecord(payload);
        const known = marks.get(mark.chainId);
        if (known !== undefined && compareHrs(mark, known) < 0) throw damaged('marks that rise', 'one that falls');
        marks.set(mark.chainId, mark);
        const record = chainRecords.get(mark.chainId);
        if (record !== undefined) chainRecords.set(mark.chainId, afterMark(record));
        break;
      }
      case RECORD_PEER_STORE: {
        const { peer, position, hearsay } = PeerStoreRecord.decode(payload);
        if (position === undefined) throw damaged(`a position of ${peer}`, 'none');
        now.peerStores.set(peer, position);
        if (hearsay !== undefined) now.hearsay = new Map(now.hearsay).set(peer, byCosigner(hearsay));
        break;
      }
      case RECORD_ADMISSION:
        ({ admission: now.admission, reason: now.refusal, lost: now.lost } = AdmissionRecord.decode(payload));
        break;
      case RECORD_EPOCH: {
        const record = EpochRecord.decode(payload);
        const epoch = { number: record.number, name: record.name.toHex() };
        wasRecovered ||= record.wasRecovered === true;
        // The first record of a store names its epoch.
        if (isSameEpoch(now.epoch, epoch)) break;
        now = beginEpoch(epoch, Number(record.begunMs));
        break;
      }
      case RECORD_CLOSING:
        now.closedFor = ClosingRecord.decode(payload).change.toHex();
        break;
      case RECORD_CHANGE:
        changes = decodeChangeRecord(payload);
        break;
      case RECORD_HEIGHT_BUDGET: {
        const record = HeightBudgetRecord.decode(payload);
        heights.set(record.chainId, budgetOf(record));
        break;
      }
      case RECORD_RESETS: {
        const { chainId, ...ofChain } = decodeResetsRecord(payload);
        resets.set(chainId, ofChain);
        marks.delete(chainId);
        heights.delete(chainId);
        break;
      }
      case RECORD_PAUSE: {
        const record = PauseRecord.decode(payload);
        chainRecords.set(record.chainId, readRecord(record));
        if (!record.voidsMark) break;
        // The same check as in `Marks.lower`.
        if (marks.get(record.chainId)?.signBytes !== undefined) throw damaged('a floor to correct', 'a signed message');
        marks.delete(record.chainId);
        break;
      }
      default:
        throw damaged('record types 1 to 13', `type ${type}`);
    }
  }
  const { hardState, snapshot, entries, ...state } = now;
  const raft = { hardState, entries, snapshot };
  const rare = {
    ...(resets.size === 0 ? {} : { resets }),
    ...(chainRecords.size === 0 ? {} : { chainRecords }),
    ...(wasRecovered ? { wasRecovered } : {}),
  };
  return { raft, marks: [...marks.values()], heights, changes, ...state, ...rare };
}

function byCosigner({ positions }: KnownStores): Map<string, StorePosition> {
  return new Map(positions.flatMap(({ cosigner, position }) => (position === undefined ? [] : [[cosigner, position]])));
}

function budgetOf(record: HeightBudgetRecord): HeightBudget {
  const { height, timeMs, pace, paceMs, behind, room, keptMs, openUntilMs } = record;
  return {
    height,
    timeMs: Number(timeMs),
    pace,
    ...(paceMs === 0 ? {} : { paceMs, behind, room, keptMs }),
    ...(openUntilMs === 0n ? {} : { openUntilMs: Number(openUntilMs) }),
  };
}

function damaged(expected: string, found: string): Problem {
  return new Problem('STORE_CONTENT', `expected ${expected}, found ${found}; do not start this cosigner on this store`);
}
