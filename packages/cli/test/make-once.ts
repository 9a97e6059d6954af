/**
 * For set-up that writes the same folder for each test of a file. `cluster create` takes longer than
 * most tests that need its homes: it makes certificates, and syncs each file.
 */

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';

interface Entry {
  readonly name: string;
  readonly mode: number;
  /** Undefined for a folder. */
  readonly content: Buffer | undefined;
}

const kept = new Map<string, readonly Entry[]>();
let keptFor: string | undefined;

/**
 * Lets `make` write `folder` at the first call with this key in a test file. Later calls write a copy of
 * what it wrote, with the same secrets: so this is unfit for a test that needs two different clusters.
 */
export async function makeOnce(key: string, folder: string, make: () => Promise<unknown>): Promise<void> {
  // Test files share a process, and what one finds must not depend on those before it.
  const { testPath } = expect.getState();
  if (testPath !== keptFor) kept.clear();
  keptFor = testPath;
  const entries = kept.get(key);
  if (entries === undefined) {
    await make();
    kept.set(key, entriesOf(folder));
    return;
  }
  for (const { name, mode, content } of entries)
    if (content === undefined) mkdirSync(join(folder, name), { mode });
    else writeFileSync(join(folder, name), content, { mode });
}

/** Each folder comes before what is in it. */
function entriesOf(folder: string): Entry[] {
  return ['', ...readdirSync(folder, { recursive: true, encoding: 'utf8' })].sort().map((name) => {
    const found = statSync(join(folder, name));
    return { name, mode: found.mode & 0o777, content: found.isFile() ? readFileSync(join(folder, name)) : undefined };
  });
}
