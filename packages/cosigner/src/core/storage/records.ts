/**
 * The records that a cosigner keeps on disk. After a restart, it rebuilds its state from them.
 *
 * - For Raft: its hard state, a truncation of its log, an entry, a snapshot.
 * - For each chain: a mark, an estimate of how high the chain can be, its resets and its record.
 * - For the fence: what is remembered of a peer's store, and whether this store is admitted.
 * - For epochs: the epoch, its closing, and the change to the next one.
 *
 * Marks do not depend on Raft's records. No mark falls when the log is truncated, when a snapshot
 * is installed, or when an epoch begins.
 */

import { assertKnownVersion, FORMATS, NewerFormatError } from '@quorumsign/runtime';
import { compareHrs, decodeMarkRecord, encodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import type { Entry, HardState, Ready, RestoredState, Snapshot } from 'raft-ts';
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
import { bytesToHex, hexToBytes } from '../bytes.js';
import { type Epoch, FIRST_EPOCH, isSameEpoch, NO_EPOCH } from '../epoch.js';
import { StoreContentError } from '../errors.js';
import type { ChainLives, Lives } from '../lives/chain-lives.js';
import type { CoreRecord } from '../types.js';
import { firstLayoutOfChanges } from '../wire/first-layout.js';
import { decodeEntry, decodeSnapshot, encodeEntry, encodeSnapshot } from '../wire/log-codec.js';
import { rawField } from '../wire/raw-fields.js';
import {
  afterMark,
  type ChainRecord,
  type ChainRecords,
  RECORD_PAUSE,
  readRecord,
  storedRecords,
} from './chain-record.js';
import { decodeLivesRecord, livesRecords, RECORD_LIVES } from './lives-record.js';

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
  /** Only release 0.1.0 reads this, after a rollback. */
  readonly hour: { readonly height: bigint; readonly timeMs: number; readonly pace: number };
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
  /** Of the chains that were reset. `marks` and `heights` are those of their current lives. */
  readonly lives?: Lives | undefined;
  /** The record of each chain. */
  readonly pauses?: ChainRecords | undefined;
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
    name: hexToBytes(name),
    begunMs: BigInt(Math.trunc(begunMs)),
    recordsVersion: FORMATS.storeRecord.version,
    wasRecovered,
  }).finish();
  return { type: RECORD_EPOCH, payload };
}

export function closingRecord(change: string): CoreRecord {
  return { type: RECORD_CLOSING, payload: ClosingRecord.encode({ change: hexToBytes(change) }).finish() };
}

export function changeRecord(change: ChangeRecord): CoreRecord {
  return { type: RECORD_CHANGE, payload: ChangeRecord.encode(change).finish() };
}

export function heightBudgetRecord(chainId: string, budget: HeightBudget): CoreRecord {
  const { height, timeMs, pace, paceMs = 0, behind = 0, room = 0, keptMs = 0, openUntilMs = 0, hour } = budget;
  const payload = HeightBudgetRecord.encode({
    chainId,
    height,
    timeMs: BigInt(Math.trunc(timeMs)),
    pace,
    hourHeight: hour.height,
    hourTimeMs: BigInt(Math.trunc(hour.timeMs)),
    hourPace: hour.pace,
    paceMs,
    behind,
    room,
    keptMs,
    openUntilMs: BigInt(Math.trunc(openUntilMs)),
  }).finish();
  return { type: RECORD_HEIGHT_BUDGET, payload };
}

/**
 * The first records of a cosigner's first store: its marks, and that it does not take part yet.
 *
 * @param lost - members that are gone for good
 */
export function newStoreRecords(
  marks: readonly MarkRecord[],
  epoch: Epoch = FIRST_EPOCH,
  lost: readonly string[] = [],
): CoreRecord[] {
  return [epochRecord(epoch), ...marks.map(markRecord), admissionRecord(Admission.FIRST, { lost })];
}

/** The same for a store that `members recover` makes. */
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
    ...livesRecords(state.lives),
    ...marks.map(markRecord),
    ...storedRecords(state.pauses, marks),
    ...[...heights].map(([chainId, budget]) => heightBudgetRecord(chainId, budget)),
    ...(changes === NO_CHANGES ? [] : [changeRecord(changes)]),
  ];
}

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
 * @throws NewerFormatError
 */
export function assertKnownRecords(records: readonly CoreRecord[]): void {
  const origin = 'the store';
  for (const { type, payload } of records) {
    if (type === RECORD_EPOCH) assertKnownVersion('storeRecord', rawField(payload, 4), origin);
    if (type === RECORD_MARK) assertKnownVersion('mark', payload[0], origin);
    if (type === RECORD_SNAPSHOT) assertKnownVersion('logSnapshot', rawField(rawField(payload, 3), 1), origin);
    if (type === RECORD_LIVES) assertKnownVersion('reset', rawField(payload, 1), origin);
    if (type === RECORD_PAUSE) assertKnownVersion('pause', rawField(payload, 1), origin);
    // A batch has a checksum, so no damage makes these.
    if (type > RECORD_PAUSE) throw new NewerFormatError('storeRecord', origin, `type ${type}`);
    const kind = type === RECORD_ENTRY ? rawField(payload, 4) : undefined;
    if (typeof kind === 'number' && kind > 0) throw new NewerFormatError('storeRecord', origin, `entry kind ${kind}`);
  }
}

/** A record that only lists changes of release 3d3ecd5 that are over says nothing today. */
export function decodeChangeRecord(payload: Uint8Array): ChangeRecord {
  return firstLayoutOfChanges(payload) === undefined ? ChangeRecord.decode(payload) : NO_CHANGES;
}

/**
 * Rebuilds the state from recovered records.
 *
 * @throws NewerFormatError; StoreContentError if the records contradict each other. The store is
 *   then damaged or foreign. Nothing may be signed with it
 */
export function foldRecords(records: readonly CoreRecord[]): RestoredStore {
  assertKnownRecords(records);
  const last = records.findLast(({ type }) => type === RECORD_CHANGE);
  // It may have promised the others to begin the next epoch, with marks that only this record has.
  if (last !== undefined && firstLayoutOfChanges(last.payload) === 'under way')
    throw new StoreContentError(
      'no change of the members that the first release (commit 3d3ecd5) has begun',
      'one under way',
      'finish it or withdraw from it with that release, and upgrade then',
    );
  const marks = new Map<string, MarkRecord>();
  const heights = new Map<string, HeightBudget>();
  const lives = new Map<string, ChainLives>();
  const pauses = new Map<string, ChainRecord>();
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
        const record = pauses.get(mark.chainId);
        if (record !== undefined) pauses.set(mark.chainId, afterMark(record));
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
        const epoch = { number: record.number, name: bytesToHex(record.name) };
        wasRecovered ||= record.wasRecovered === true;
        // The first record of a store names its epoch.
        if (isSameEpoch(now.epoch, epoch)) break;
        now = beginEpoch(epoch, Number(record.begunMs));
        break;
      }
      case RECORD_CLOSING:
        now.closedFor = bytesToHex(ClosingRecord.decode(payload).change);
        break;
      case RECORD_CHANGE:
        changes = decodeChangeRecord(payload);
        break;
      case RECORD_HEIGHT_BUDGET: {
        const record = HeightBudgetRecord.decode(payload);
        heights.set(record.chainId, budgetOf(record));
        break;
      }
      case RECORD_LIVES: {
        const { chainId, ...ofChain } = decodeLivesRecord(payload);
        lives.set(chainId, ofChain);
        marks.delete(chainId);
        heights.delete(chainId);
        break;
      }
      case RECORD_PAUSE: {
        const record = PauseRecord.decode(payload);
        pauses.set(record.chainId, readRecord(record));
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
    ...(lives.size === 0 ? {} : { lives }),
    ...(pauses.size === 0 ? {} : { pauses }),
    ...(wasRecovered ? { wasRecovered } : {}),
  };
  return { ...state, raft, marks: [...marks.values()], heights, changes, ...rare };
}

function byCosigner({ positions }: KnownStores): Map<string, StorePosition> {
  return new Map(positions.flatMap(({ cosigner, position }) => (position === undefined ? [] : [[cosigner, position]])));
}

function budgetOf(record: HeightBudgetRecord): HeightBudget {
  const { height, timeMs, pace, paceMs, behind, room, keptMs, openUntilMs, hourHeight, hourTimeMs, hourPace } = record;
  return {
    height,
    timeMs: Number(timeMs),
    pace,
    ...(paceMs === 0 ? {} : { paceMs, behind, room, keptMs }),
    ...(openUntilMs === 0n ? {} : { openUntilMs: Number(openUntilMs) }),
    hour: { height: hourHeight, timeMs: Number(hourTimeMs), pace: hourPace },
  };
}

function entryRecord(entry: Entry): CoreRecord {
  return { type: RECORD_ENTRY, payload: LogEntry.encode(encodeEntry(entry)).finish() };
}

function snapshotRecord(snapshot: Snapshot): CoreRecord {
  return { type: RECORD_SNAPSHOT, payload: LogSnapshot.encode(encodeSnapshot(snapshot)).finish() };
}

function damaged(expected: string, found: string): StoreContentError {
  return new StoreContentError(expected, found);
}
