/**
 * The records that a cosigner keeps on disk. After a restart, `replay.ts` rebuilds its state from them.
 *
 * - For Raft: its hard state, a truncation of its log, an entry, a snapshot.
 * - For each chain: a mark, an estimate of how high the chain can be, its resets and its record.
 * - For the fence: what is remembered of a peer's store, and whether this store is admitted.
 * - For epochs: the epoch, its closing, and the change to the next one.
 *
 * Marks do not depend on Raft's records. No mark falls when the log is truncated, when a snapshot
 * is installed, or when an epoch begins.
 */

import { FORMATS } from '@quorumsign/base';
import { encodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import type { Entry, HardState, Ready, RestoredState, Snapshot } from 'raft-ts';
import {
  Admission,
  AdmissionRecord,
  ChangeRecord,
  ClosingRecord,
  EpochRecord,
  HardStateRecord,
  HeightBudgetRecord,
  LogEntry,
  LogSnapshot,
  PeerStoreRecord,
  type StorePosition,
  TruncateRecord,
} from '../../gen/cosigner/cosigner.js';
import { type Epoch, FIRST_EPOCH, NO_EPOCH } from '../epoch.js';
import type { ResetsByChain } from '../resets/chain-resets.js';
import type { CoreRecord } from '../types.js';
import { encodeEntry, encodeSnapshot } from '../wire/log-codec.js';
import { type ChainRecords, storedRecords } from './chain-record.js';
import { resetsRecords } from './resets-record.js';

export const RECORD_HARD_STATE = 1;
export const RECORD_TRUNCATE = 2;
export const RECORD_ENTRY = 3;
export const RECORD_SNAPSHOT = 4;
export const RECORD_MARK = 5;
export const RECORD_PEER_STORE = 6;
export const RECORD_ADMISSION = 7;
export const RECORD_EPOCH = 8;
export const RECORD_CLOSING = 9;
export const RECORD_CHANGE = 10;
export const RECORD_HEIGHT_BUDGET = 11;

/**
 * How high a chain can be (`signer/height-budget.ts`). It is on disk, so that a restart does not
 * raise the limit.
 */
export interface HeightBudget {
  /** Estimated height of the chain at `timeMs`. */
  readonly height: bigint;
  /** Wall clock, milliseconds since 1970; 0: the key has never signed. */
  readonly timeMs: number;
  /** Heights that the chain makes in an hour; 0: not known yet. */
  readonly pace: number;
  /** How long the pace was measured. */
  readonly paceMs?: number | undefined;
  /** Heights by which the signatures have fallen behind that pace. */
  readonly behind?: number | undefined;
  /** Further heights that pauses have earned, and for how much signing time they are kept. */
  readonly room?: number | undefined;
  readonly keptMs?: number | undefined;
  /** The key had never signed. Until this time that is believed. */
  readonly openUntilMs?: number | undefined;
}

/** Positions that were passed on: by the owner of the store, then by the witness. */
export type HeardStores = ReadonlyMap<string, ReadonlyMap<string, StorePosition>>;

export interface RestoredCore {
  readonly raft: RestoredState;
  readonly marks: readonly MarkRecord[];
  /** The last position that each peer has reported of its store. */
  readonly peerStores: ReadonlyMap<string, StorePosition>;
  /** What witnesses have passed on of those stores. */
  readonly hearsay?: HeardStores | undefined;
  readonly admission: Admission;
  /** Why the others have refused this store; empty: they have not. */
  readonly refusal: string;
  /**
   * Members that were lost for good when the cluster was recovered. No new store waits for them.
   */
  readonly lost: readonly string[];
  /** The change for which the epoch is closed, SHA-256 in hexadecimal; empty: it is open. */
  readonly closedFor: string;
  /** By chain. */
  readonly heights: ReadonlyMap<string, HeightBudget>;
  /** Of the chains that were reset. `marks` and `heights` are those of their current reset numbers. */
  readonly resets?: ResetsByChain | undefined;
  /** The record of each chain. */
  readonly chainRecords?: ChainRecords | undefined;
  /** The cluster was recovered once, so it may have signed chains that it does not know. */
  readonly wasRecovered?: boolean | undefined;
}

/** Everything that is restored from a store. */
export interface RestoredStore extends RestoredCore {
  readonly epoch: Epoch;
  /** When the epoch began here, ms since 1970; 0: not known. */
  readonly begunMs: number;
  readonly changes: ChangeRecord;
}

export const NO_CHANGES: ChangeRecord = {
  changes: [],
  givenUp: [],
  agreed: new Uint8Array(),
  start: undefined,
  left: 0,
  past: [],
};

export function hardStateRecord(hardState: HardState): CoreRecord {
  const { term, vote, commit } = hardState;
  return { type: RECORD_HARD_STATE, payload: HardStateRecord.encode({ term, vote: vote ?? '', commit }).finish() };
}

export function markRecord(mark: MarkRecord): CoreRecord {
  return { type: RECORD_MARK, payload: encodeMarkRecord(mark) };
}

export function peerStoreRecord(
  peer: string,
  position: StorePosition,
  heard?: ReadonlyMap<string, StorePosition>,
): CoreRecord {
  const hearsay = heard && { positions: [...heard].map(([cosigner, each]) => ({ cosigner, position: each })) };
  return { type: RECORD_PEER_STORE, payload: PeerStoreRecord.encode({ peer, position, hearsay }).finish() };
}

export function admissionRecord(
  admission: Admission,
  { refusal = '', lost = [] }: Partial<Pick<RestoredCore, 'refusal' | 'lost'>> = {},
): CoreRecord {
  const payload = AdmissionRecord.encode({ admission, reason: refusal, lost: [...lost] }).finish();
  return { type: RECORD_ADMISSION, payload };
}

/** @param begunMs - wall clock; 0: not known */
export function epochRecord({ number, name }: Epoch, begunMs = 0, wasRecovered?: boolean): CoreRecord {
  const payload = EpochRecord.encode({
    number,
    name: Uint8Array.fromHex(name),
    begunMs: BigInt(Math.trunc(begunMs)),
    recordsVersion: FORMATS.storeRecord.version,
    wasRecovered,
  }).finish();
  return { type: RECORD_EPOCH, payload };
}

export function closingRecord(change: string): CoreRecord {
  return { type: RECORD_CLOSING, payload: ClosingRecord.encode({ change: Uint8Array.fromHex(change) }).finish() };
}

export function changeRecord(change: ChangeRecord): CoreRecord {
  return { type: RECORD_CHANGE, payload: ChangeRecord.encode(change).finish() };
}

export function heightBudgetRecord(chainId: string, budget: HeightBudget): CoreRecord {
  const { height, timeMs, pace, paceMs = 0, behind = 0, room = 0, keptMs = 0, openUntilMs = 0 } = budget;
  const payload = HeightBudgetRecord.encode({
    chainId,
    height,
    timeMs: BigInt(Math.trunc(timeMs)),
    pace,
    paceMs,
    behind,
    room,
    keptMs,
    openUntilMs: BigInt(Math.trunc(openUntilMs)),
  }).finish();
  return { type: RECORD_HEIGHT_BUDGET, payload };
}

/** The first records of a cosigner's first store: its marks, and that it does not take part yet. */
export function newStoreRecords(marks: readonly MarkRecord[], epoch: Epoch = FIRST_EPOCH): CoreRecord[] {
  return [epochRecord(epoch), ...marks.map(markRecord), admissionRecord(Admission.FIRST, { lost: [] })];
}

/** The same for a store that `recover` makes. @param lost - members that are gone for good */
export function recoveredStoreRecords(
  marks: readonly MarkRecord[],
  epoch: Epoch,
  lost: readonly string[],
): CoreRecord[] {
  return [epochRecord(epoch, 0, true), ...marks.map(markRecord), admissionRecord(Admission.RECOVERED, { lost })];
}

/** The first records of a cosigner that a change of epoch takes in. It is in no epoch yet. */
export function newcomerRecords(): CoreRecord[] {
  return newStoreRecords([], NO_EPOCH);
}

/** The records for everything that one Ready wants on disk, in its order. */
export function readyRecords(ready: Ready): CoreRecord[] {
  const records: CoreRecord[] = [];
  if (ready.hardState !== undefined) records.push(hardStateRecord(ready.hardState));
  if (ready.snapshot !== undefined) records.push(snapshotRecord(ready.snapshot));
  if (ready.truncateFrom !== undefined) {
    records.push({ type: RECORD_TRUNCATE, payload: TruncateRecord.encode({ from: ready.truncateFrom }).finish() });
  }
  for (const entry of ready.entries) records.push(entryRecord(entry));
  return records;
}

/** The whole durable state as records: a store snapshot. */
export function dumpRecords(state: RestoredStore): CoreRecord[] {
  const { epoch, begunMs, raft, peerStores, admission, refusal, lost, closedFor, marks, heights, changes } = state;
  const { hardState, snapshot, entries } = raft;
  return [
    epochRecord(epoch, begunMs, state.wasRecovered),
    hardStateRecord(hardState),
    ...(snapshot === undefined ? [] : [snapshotRecord(snapshot)]),
    ...entries.map(entryRecord),
    ...[...peerStores].map(([peer, store]) => peerStoreRecord(peer, store, state.hearsay?.get(peer))),
    ...(admission === Admission.ADMITTED && lost.length === 0 ? [] : [admissionRecord(admission, { refusal, lost })]),
    ...(closedFor === '' ? [] : [closingRecord(closedFor)]),
    ...resetsRecords(state.resets),
    ...marks.map(markRecord),
    ...storedRecords(state.chainRecords),
    ...[...heights].map(([chainId, budget]) => heightBudgetRecord(chainId, budget)),
    ...(changes === NO_CHANGES ? [] : [changeRecord(changes)]),
  ];
}

function entryRecord(entry: Entry): CoreRecord {
  return { type: RECORD_ENTRY, payload: LogEntry.encode(encodeEntry(entry)).finish() };
}

function snapshotRecord(snapshot: Snapshot): CoreRecord {
  return { type: RECORD_SNAPSHOT, payload: LogSnapshot.encode(encodeSnapshot(snapshot)).finish() };
}
