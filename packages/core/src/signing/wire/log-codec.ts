/**
 * Converts Raft's entries and snapshots to and from protobuf. The form is the same on the wire and
 * on disk.
 *
 * Members change only with the epoch, so the log has one kind of entry. A peer that sends another
 * kind is newer or lies, and is refused.
 */

import type { Entry, Snapshot } from 'raft-ts';
import { LogEntry_Kind as Kind, type LogEntry, type LogSnapshot } from '../../gen/cosigner/cosigner.js';

export function encodeEntry({ index, term, data }: Entry): LogEntry {
  return { index, term, data, kind: Kind.NORMAL };
}

/** @returns undefined for an entry of another kind */
export function decodeEntry({ index, term, data, kind }: LogEntry): Entry | undefined {
  return kind === Kind.NORMAL ? { index, term, data } : undefined;
}

export function encodeSnapshot({ index, term, data }: Snapshot): LogSnapshot {
  return { index, term, data };
}

export function decodeSnapshot({ index, term, data }: LogSnapshot): Snapshot {
  return { index, term, data };
}
