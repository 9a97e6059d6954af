/**
 * What the store says of a chain beside its mark and its resets: whether it may be signed, above which
 * floor, and with which keys. The record outlives the chain's entry in quorumsign.yaml.
 */

import { FORMATS } from '@quorumsign/base';
import {
  decodeMarkRecord,
  encodeMarkRecord,
  type MarkRecord,
  type ParsedSignBytes,
  parseSignBytes,
} from '@quorumsign/sign-state';
import { PauseRecord, type SignedPrecommit } from '../../gen/cosigner/cosigner.js';
import type { CoreRecord } from '../types.js';
import { missingPermit } from './old-records.js';

export const RECORD_PAUSE = 13;
/** A record keeps so many covered floors, and so many corrected ones. */
export const FLOORS_MAX = 4;

/** The position in each list is what is stored and sent. */
const HOLDS = [undefined, 'new', 'standby', 'operator', 'recovery'] as const;
const ENTRIES = ['unknown', 'gone', 'listed', 'standby'] as const;

/** `new`: nobody has said where the key has signed. `recovery`: a recovery had no height for the chain. */
export type Hold = NonNullable<(typeof HOLDS)[number]>;

/** A precommit with a verified signature of the validator. */
export interface Precommit {
  readonly message: ParsedSignBytes;
  readonly signature: Uint8Array;
}

export interface ChainRecord {
  /** Floors and signatures count only under this reset number of the chain. A hold counts under all. */
  readonly resetNumber: number;
  readonly hold: Hold | undefined;
  /** Of the hold, or of the last one that was ended. A later hold has a higher one. */
  readonly number: number;
  /** What a second signer has signed. It holds the key that made it, until a later resume covers it. */
  readonly provenVote: Precommit | undefined;
  /** A second signer was seen with both keys of a rotation. */
  readonly isEveryKey: boolean;
  /** The highest floor that `resume` has set. */
  readonly resumed: MarkRecord | undefined;
  /** The highest floor that came from a file. */
  readonly fileFloor: MarkRecord | undefined;
  /** Defined while the mark is only a typed floor. `holds/floors.ts` reads and changes it. */
  readonly covers: { readonly mark: MarkRecord | undefined; readonly floors: readonly MarkRecord[] } | undefined;
  /** The heights of mistyped floors that were corrected, the latest last. */
  readonly correctedFloors: readonly bigint[];
  /** This store has given no share above this, even if others' votes raise its mark. It lasts until the next share. */
  readonly unsharedAbove: { readonly mark: MarkRecord | undefined } | undefined;
  /** When the last floor was claimed, by this cosigner's clock. It lasts until the next share. */
  readonly claimedMs?: number | undefined;
  /** The highest precommit that this cosigner disowns, or has seen during a hold. It lasts until the next share. */
  readonly suspectedVote?: Precommit | undefined;
  /** A file has released the chain, and this store has given no share for it. */
  readonly isUntried: boolean;
  /** The chain's entry at the last load. `unknown`: this release has not loaded it with this store. */
  readonly entry: (typeof ENTRIES)[number];
  /** The public key, and then the next one. Empty: not known yet. */
  readonly keys: readonly Uint8Array[];
  /** The first height that the next key signs. */
  readonly nextKeyHeight?: bigint | undefined;
}

/** By chain. */
export type ChainRecords = ReadonlyMap<string, ChainRecord>;

const AFTER_A_MARK = {
  covers: undefined,
  unsharedAbove: undefined,
  claimedMs: undefined,
  suspectedVote: undefined,
  isUntried: false,
} as const;

const AFTER_A_RESET = {
  ...AFTER_A_MARK,
  provenVote: undefined,
  isEveryKey: false,
  resumed: undefined,
  fileFloor: undefined,
  correctedFloors: [],
} as const;

/** Absence is never permission. */
export const NO_RECORD: ChainRecord = {
  resetNumber: 0,
  hold: 'new',
  number: 0,
  entry: 'gone',
  keys: [],
  ...AFTER_A_RESET,
};

/** What counts of a record under a reset number of its chain. */
export function recordUnder(record: ChainRecord, resetNumber: number): ChainRecord {
  return record.resetNumber === resetNumber ? record : { ...record, resetNumber, ...AFTER_A_RESET };
}

/**
 * The record after its mark has moved. So a vote needs no further write. To say anything else, write
 * the record after the mark.
 */
export function afterMark(record: ChainRecord): ChainRecord {
  if (!record.covers && !record.unsharedAbove && !record.claimedMs && !record.suspectedVote && !record.isUntried)
    return record;
  return { ...record, ...AFTER_A_MARK };
}

export function sentPrecommit({ message, signature }: Precommit): SignedPrecommit {
  return { signBytes: message.bytes, signature };
}

function readPrecommit({ signBytes, signature }: SignedPrecommit): Precommit {
  return { message: parseSignBytes(Uint8Array.from(signBytes)), signature: Uint8Array.from(signature) };
}

export function sentRecord(chainId: string, record: ChainRecord): PauseRecord {
  const {
    resetNumber,
    provenVote,
    resumed,
    fileFloor,
    covers,
    correctedFloors,
    unsharedAbove,
    claimedMs,
    isUntried,
    isEveryKey,
  } = record;
  const bytesOf = (mark: MarkRecord | undefined): Uint8Array => (mark ? encodeMarkRecord(mark) : new Uint8Array());
  return {
    version: FORMATS.pause.version,
    chainId,
    life: resetNumber,
    foreign: provenVote && sentPrecommit(provenVote),
    resumed: resumed && encodeMarkRecord(resumed),
    permit: {
      hold: HOLDS.indexOf(record.hold),
      number: BigInt(record.number),
      entry: ENTRIES.indexOf(record.entry),
      keys: [...record.keys],
      fileFloor: fileFloor && encodeMarkRecord(fileFloor),
      covers: covers && bytesOf(covers.mark),
      coveredFloors: covers?.floors.map(bytesOf) ?? [],
      withdrawn: [...correctedFloors],
      returned: unsharedAbove && bytesOf(unsharedAbove.mark),
      claimedMs: claimedMs === undefined ? undefined : BigInt(claimedMs),
      nextKeyHeight: record.nextKeyHeight,
      isUntried,
      isEveryKey,
    },
  };
}

export function storedRecord(chainId: string, record: ChainRecord): CoreRecord {
  const stored = {
    ...sentRecord(chainId, record),
    suspect: record.suspectedVote && sentPrecommit(record.suspectedVote),
  };
  return { type: RECORD_PAUSE, payload: PauseRecord.encode(stored).finish() };
}

/** To be written after the marks. */
export function storedRecords(records: ChainRecords | undefined): CoreRecord[] {
  return [...(records ?? [])].map(([chainId, record]) => storedRecord(chainId, record));
}

/** Voids a mark that is a mistyped floor. The right mark follows in the same batch. */
export function correctionRecord(chainId: string, record: ChainRecord): CoreRecord {
  const voiding = { ...sentRecord(chainId, record), voidsMark: true };
  return { type: RECORD_PAUSE, payload: PauseRecord.encode(voiding).finish() };
}

/** No signature is verified here. @throws SignStateError */
export function readRecord({
  chainId,
  life: resetNumber,
  foreign: provenVote,
  suspect: suspectedVote,
  resumed,
  permit,
}: PauseRecord): ChainRecord {
  const markOf = (bytes: Uint8Array | undefined): MarkRecord | undefined => {
    const mark = bytes === undefined || bytes.length === 0 ? undefined : decodeMarkRecord(Uint8Array.from(bytes));
    return mark?.chainId === chainId ? mark : undefined;
  };
  const paused = {
    resetNumber,
    provenVote: provenVote && readPrecommit(provenVote),
    suspectedVote: suspectedVote && readPrecommit(suspectedVote),
    resumed: markOf(resumed),
  };
  if (permit === undefined) return { ...NO_RECORD, ...paused, ...missingPermit(resumed !== undefined) };
  return {
    hold: permit.hold < HOLDS.length ? HOLDS[permit.hold] : 'operator',
    number: Math.min(Number(permit.number), Number.MAX_SAFE_INTEGER),
    entry: ENTRIES[permit.entry] ?? 'unknown',
    keys: permit.keys.slice(0, 2).map((key) => Uint8Array.from(key.subarray(0, 32))),
    fileFloor: markOf(permit.fileFloor),
    covers: permit.covers && {
      mark: markOf(permit.covers),
      floors: permit.coveredFloors.slice(0, FLOORS_MAX).flatMap((each) => markOf(each) ?? []),
    },
    correctedFloors: permit.withdrawn.slice(-FLOORS_MAX),
    unsharedAbove: permit.returned && { mark: markOf(permit.returned) },
    claimedMs: permit.claimedMs === undefined ? undefined : Number(permit.claimedMs),
    nextKeyHeight: permit.nextKeyHeight,
    isUntried: permit.isUntried,
    isEveryKey: permit.isEveryKey,
    ...paused,
  };
}
