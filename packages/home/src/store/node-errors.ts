/** The only place where errors of node:fs become errors of the store. */

import { errnoOf, isProblem, Problem } from '@quorumsign/base';

/**
 * The operation that failed. A failed `write` or `sync` leaves unknown bytes on the disk; the
 * others do not.
 */
export type FileOperation =
  'write' | 'sync' | 'create' | 'open' | 'read' | 'list' | 'rename' | 'remove' | 'close' | 'lock';

/** No space and no quota: to an operator they are the same. */
const FULL = new Set(['ENOSPC', 'EDQUOT']);

/** Translates a failure of `operation` on `file`. */
export function translateError(error: unknown, operation: FileOperation, file: string): Problem {
  if (isProblem(error, 'store')) return error;
  const cause = error instanceof Error ? error : new Error(String(error));
  const failed = `${operation} of ${file} failed`;
  if (FULL.has(errnoOf(error) ?? '')) return new Problem('STORE_FULL', `${failed}: no space left`, { cause });
  if (operation !== 'write' && operation !== 'sync')
    return new Problem('STORE_IO', `${failed} (${cause.message})`, { cause });
  return new Problem('STORE_SYNC_FAILED', `${failed} (${cause.message}): it is not known what reached the disk`, {
    cause,
  });
}
