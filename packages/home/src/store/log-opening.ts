/**
 * Creates and opens a log in any directory. This is the half of recovery that writes.
 *
 * An opened log is handed out only after three steps, in this order:
 *
 * 1. The remains of a batch that was never acknowledged are overwritten with zeros and synced.
 * 2. The recovered state is written and synced again, as the snapshot of a new segment. This
 *    segment has a temporary name until it is complete.
 * 3. Older segments are removed.
 *
 * A crash at any point leaves either the old segments or the complete new one. The state is written
 * again because the page cache may show what the disk does not have, after a failed sync. So
 * nothing that was only read counts as durable.
 *
 * The new snapshot has the number of the last recovered batch, and no new number. Otherwise a store
 * that lost its very last acknowledged batch would be back at the position that its peers remember,
 * and the fence would not notice.
 */

import { Problem } from '@quorumsign/base';
import { chainSeed } from './batch.js';
import { BatchBuffer, measureRecords } from './batch-buffer.js';
import { BLOCK_BYTES, type BlockDirectory, type BlockFile } from './block-directory.js';
import type { DurableLog, LogRecord, StoreIdentity } from './durable-log.js';
import { checkBytes, checkLogOptions, type LogOptions, SNAPSHOT_BYTES_MAX } from './limits.js';
import { LogWriter } from './log-writer.js';
import { checkOwner, type Recovery, recoveredPosition, recoverLog } from './recovery.js';
import { type OpenSegment, publishSegment, removeFiles, SegmentFiles } from './segment-files.js';
import { checkIdentity, type SegmentHeader } from './segment-header.js';
import { isTemporary, listSegments, segmentName, temporaryName } from './segment-name.js';

/** What a new store begins with. */
export interface NewLog extends LogOptions {
  readonly identity: StoreIdentity;
  /** 16 random bytes. */
  readonly storeId: Uint8Array;
  readonly records: readonly LogRecord[];
}

export interface OpenOptions extends LogOptions {
  /** Sees the records before anything is written. If it throws, the files stay as they are. */
  readonly check?: (records: readonly LogRecord[]) => void;
}

type Root = Pick<SegmentHeader, 'storeId' | 'identity' | 'sequence' | 'firstBatch' | 'chain'>;

/**
 * Creates a store in a directory that has none. The directory stays open.
 *
 * @throws Problem `STORE_EXISTS`, `STORE_LIMIT`, …
 */
export async function createLog(directory: BlockDirectory, newLog: NewLog): Promise<void> {
  const { segmentBytes } = checkLogOptions(newLog);
  checkIdentity(newLog.identity);
  checkBytes('snapshot', measureRecords(newLog.records), SNAPSHOT_BYTES_MAX);
  const files = await directory.list();
  const existing = listSegments(files)[0];
  if (existing !== undefined) {
    throw new Problem('STORE_EXISTS', `${directory.path} already holds a store (${existing.file})`);
  }
  await removeFiles(directory, files.filter(isTemporary));
  const { identity, storeId } = newLog;
  const root: Root = { storeId, identity, sequence: 1, firstBatch: 1n, chain: 0 };
  const { active } = await writeRoot(directory, root, newLog.records, segmentBytes);
  await active.file.close();
}

/**
 * Recovers and opens a store. If this fails, only `directory` stays open. It belongs to the caller
 * until this returns.
 *
 * @throws Problem `store` any code but `STORE_EXISTS`, `STORE_LOCKED` and `STORE_CLOSED`
 */
export async function openLog(
  directory: BlockDirectory,
  identity: StoreIdentity,
  options: OpenOptions = {},
): Promise<DurableLog> {
  const { segmentBytes, snapshotAfterBytes } = checkLogOptions(options);
  const recovery = await recoverLog(directory);
  const { header, records, lastBatch, segments, tornTail } = recovery;
  checkOwner(header.identity, identity);
  options.check?.(records);
  await cutTail(directory, recovery);
  const sequence = (segments.at(-1)?.sequence ?? 0) + 1;
  const root: Root = { ...header, sequence, firstBatch: lastBatch, chain: recovery.chain };
  const start = await writeRoot(directory, root, records, segmentBytes);
  try {
    const older = segments.filter((name) => !recovery.behind.includes(name));
    await removeFiles(
      directory,
      older.map(({ file }) => file),
    );
  } catch (error) {
    await start.active.file.close();
    throw error;
  }
  const recovered = { records, position: recoveredPosition(recovery), tornTail };
  const files = new SegmentFiles(directory, segmentBytes, sequence);
  return new LogWriter({ ...start, lastBatch, recovered, snapshotAfterBytes }, files);
}

async function cutTail(directory: BlockDirectory, { cut, behind }: Recovery): Promise<void> {
  const remains = (await directory.list()).filter(isTemporary);
  await removeFiles(directory, [...remains, ...behind.map(({ file }) => file)]);
  if (cut === undefined) return;
  const file = await directory.open(cut.file);
  try {
    await writeDurably(file, new Uint8Array(cut.end - cut.start), cut.end - cut.start, cut.start);
  } finally {
    await file.close();
  }
}

async function writeRoot(
  directory: BlockDirectory,
  root: Root,
  records: readonly LogRecord[],
  segmentBytes: number,
): Promise<{ header: SegmentHeader; active: OpenSegment; offset: number; chain: number; snapshotBytes: number }> {
  const buffer = new BatchBuffer();
  buffer.add(records, measureRecords(records));
  const end = BLOCK_BYTES + buffer.paddedBytes;
  const header: SegmentHeader = { ...root, root: true, segmentBytes: Math.max(segmentBytes, end) };
  const seed = chainSeed(root.storeId, root.sequence, BLOCK_BYTES);
  const chain = buffer.seal({ number: root.firstBatch, snapshot: true, previousCrc: root.chain, seed });
  buffer.sealSegment(header);
  const file = await directory.create(temporaryName(segmentName(root.sequence)), header.segmentBytes);
  try {
    await writeDurably(file, buffer.bytes, end, 0);
  } finally {
    await file.close();
  }
  const active = await publishSegment(directory, root.sequence);
  return { header, active, offset: end, chain, snapshotBytes: buffer.paddedBytes };
}

function writeDurably(file: BlockFile, bytes: Uint8Array, length: number, position: number): Promise<void> {
  return new Promise((resolve, reject) => {
    file.writeDurably(bytes, 0, length, position, (error) => (error === undefined ? resolve() : reject(error)));
  });
}
