/**
 * Encodes and decodes the data in log entries and log snapshots. For Raft they are only bytes.
 * `replicated-state.ts` knows what they mean.
 */

import { FORMATS, isProblem } from '@quorumsign/base';
import { type ParsedSignBytes, tryParseSignBytes } from '@quorumsign/sign-state';
import type { RestoredState } from 'raft-ts';
import { EntryData, type EpochEnd, type Intent, ReplicatedSnapshot, type Result } from '../../gen/cosigner/cosigner.js';
import { badInput } from '../errors.js';
import { type ResetsByChain, resetNumberOf } from '../resets/chain-resets.js';
import { decodeFromPeer, decodeVersioned, NUMBERS_MAX } from '../wire/peer-decoding.js';

const SNAPSHOT_VERSION = FORMATS.logSnapshot.version;
/** Beside its intents and results, a snapshot may have the end of the largest cluster's epoch. */
const SNAPSHOT_NUMBERS_MAX = 1.25 * NUMBERS_MAX;
const SIGNATURE_BYTES = 64;
const HASH_BYTES = 32;

type SnapshotData = Pick<ReplicatedSnapshot, 'intents' | 'results' | 'end'>;

/** @param resetNumber - of the chain, as it is sent */
export function encodeIntent(message: ParsedSignBytes, resetNumber?: number): Uint8Array {
  const intent: Intent = { signBytes: message.bytes, life: resetNumber };
  return EntryData.encode({ kind: { $case: 'intent', intent } }).finish();
}

export function encodeResult(result: Result): Uint8Array {
  return EntryData.encode({ kind: { $case: 'result', result } }).finish();
}

export function encodeEnd(end: EpochEnd): Uint8Array {
  return EntryData.encode({ kind: { $case: 'end', end } }).finish();
}

/**
 * @returns undefined if the data cannot be read. It comes from a newer version or a lying leader,
 *   and nothing is signed for it
 */
export function decodeEntryData(data: Uint8Array): EntryData['kind'] {
  if (data.length === 0) return undefined;
  try {
    return decodeFromPeer(EntryData, data).kind;
  } catch (error) {
    if (isProblem(error, 'peer-input')) return undefined;
    throw error;
  }
}

/**
 * Whether the signatures and the hash have the right lengths. The signatures are verified later.
 */
export function isWellFormed({ signature, extensionHash, extensionSignature }: Result): boolean {
  const [hash, extension] = [extensionHash.length, extensionSignature.length];
  const isBoth = hash === HASH_BYTES && extension === SIGNATURE_BYTES;
  return signature.length === SIGNATURE_BYTES && (isBoth || (hash === 0 && extension === 0));
}

export function encodeSnapshotData({ intents, results, end }: SnapshotData): Uint8Array {
  return ReplicatedSnapshot.encode({ version: SNAPSHOT_VERSION, results, intents, end }).finish();
}

/**
 * Decodes the data of a Raft snapshot. Empty data is the start of a new log.
 *
 * @param numbersMax - see `decodeFromPeer`
 * @throws Problem `NEWER_RELEASE`; `FRAME_MALFORMED`, `SNAPSHOT_REFUSED`: the leader that
 *   made the snapshot is at fault
 */
export function decodeSnapshotData(data: Uint8Array, numbersMax: number = SNAPSHOT_NUMBERS_MAX): SnapshotData {
  if (data.length === 0) return { intents: [], results: [], end: undefined };
  const snapshot = decodeVersioned({ format: 'logSnapshot', field: 1 }, ReplicatedSnapshot, data, numbersMax);
  if (snapshot.version !== SNAPSHOT_VERSION) {
    const problem = `expected replicated snapshot version ${SNAPSHOT_VERSION}, found ${snapshot.version}`;
    throw badInput('SNAPSHOT_REFUSED', problem);
  }
  return snapshot;
}

/**
 * What a stored log has, committed or not. All of it is only what a leader has claimed.
 *
 * @param resets - those of its store. Only what is of the current reset number of each chain counts
 */
export function loggedIn(
  { snapshot, entries }: RestoredState,
  resets?: ResetsByChain,
): { intents: Intent[]; results: Result[] } {
  const isCurrent = ({ signBytes, life: resetNumber = 0 }: Intent): boolean =>
    resetNumber === resetNumberOf({ resets }, tryParseSignBytes(signBytes)?.chainId ?? '');
  const first = decodeSnapshotData(snapshot?.data ?? new Uint8Array(), Number.POSITIVE_INFINITY);
  const kinds = entries.map(({ data }) => decodeEntryData(data));
  return {
    intents: [
      ...first.intents.flatMap(({ intent }) => intent ?? []),
      ...kinds.flatMap((kind) => (kind?.$case === 'intent' ? kind.intent : [])),
    ].filter(isCurrent),
    results: [...first.results, ...kinds.flatMap((kind) => (kind?.$case === 'result' ? kind.result : []))].filter(
      isCurrent,
    ),
  };
}
