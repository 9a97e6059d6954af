/**
 * Reads a store that may be in use, without its lock and without writing.
 *
 * Beside a writer, a reading can go wrong in two ways. A segment was listed but is gone when it is
 * opened, because a snapshot replaced it. Or a file grows while it is read, and a batch seems to be
 * missing before a later one. Neither happens again at the same place: a batch is synced before the
 * next one is written, so a second reading finds it. Only if two readings in a row report the same
 * fault, it is a fault of the store.
 *
 * The result has everything that was synced before the reading began. The last batch may look torn,
 * because it is still being written.
 */
import { isProblem } from '@quorumsign/base';
import type { ReadableDirectory } from './block-directory.js';
import type { LogRecord, Position, StoreIdentity } from './durable-log.js';
import { recoveredPosition, recoverLog } from './recovery.js';

/** In a busy store, one reading in a hundred collides with the writer. */
const READINGS_MAX = 20;

/** The facts that can be read from a store without opening it. */
export interface StoreInspection {
  readonly identity: StoreIdentity;
  readonly position: Position;
  readonly records: readonly LogRecord[];
  /** The data that opening would cut, as a text; undefined if the log ends cleanly. */
  readonly tornTail: string | undefined;
}

/** @throws Problem `STORE_MISSING`, `STORE_VERSION`, `STORE_DAMAGED`, `STORE_IO` */
export async function readLog(directory: ReadableDirectory): Promise<StoreInspection> {
  let before: string | undefined;
  for (let reading = 1; ; reading++) {
    try {
      const recovery = await recoverLog(directory);
      const { header, records, tornTail } = recovery;
      return { identity: header.identity, position: recoveredPosition(recovery), records, tornTail };
    } catch (error) {
      if (!isProblem(error, 'store')) throw error;
      const fault = `${error.code} ${error.text}`;
      if (fault === before || reading === READINGS_MAX) throw error;
      before = fault;
    }
  }
}
