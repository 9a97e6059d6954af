/** Gives the text of an operator's file to a command that reads files. */

import { randomUUID } from 'node:crypto';
import { open, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** A pod can write only to its home. The file loses its name at once, so that a cancelled command leaves none. */
export async function asFile<T>(home: string, text: string, use: (path: string) => Promise<T>): Promise<T> {
  const path = join(home, `input.${randomUUID()}.tmp`);
  const file = await writeFile(path, text, { mode: 0o600 })
    .then(() => open(path))
    .finally(() => rm(path, { force: true }));
  return await use(`/dev/fd/${file.fd}`).finally(() => file.close());
}
