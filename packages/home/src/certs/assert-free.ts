/**
 * Checks that nothing will be overwritten. This happens before anything is made, so that a refusal
 * leaves no incomplete files.
 */

import { lstat } from 'node:fs/promises';
import { Problem } from '@quorumsign/base';
import { fileProblem } from '../text-file.js';

/**
 * @throws Problem `WOULD_OVERWRITE` for the first path that exists, `FILE` if a folder cannot be
 *   read
 */
export async function assertFree(paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const found = await lstat(path).then(
      () => true,
      (error: unknown) => {
        if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return false;
        throw new Problem({ code: 'FILE', path, problem: fileProblem(error) }, { cause: error });
      },
    );
    if (found) throw new Problem({ code: 'WOULD_OVERWRITE', path });
  }
}
