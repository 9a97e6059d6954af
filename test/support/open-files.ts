/**
 * Fails a test file that leaves a temporary file open. Test files share a process, so the damage
 * would otherwise show in another one. A cosigner that still runs is found by its open store.
 *
 * Sockets are not counted: `ports.ts` keeps its locks on purpose. Without /proc, nothing is checked.
 */

import { existsSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, vi } from 'vitest';

const DESCRIPTORS = '/proc/self/fd';
/** A close may still be under way. Only a file that fails waits this long. */
const CLOSE_MS_MAX = 10_000;

const temporary = `${realpathSync(tmpdir())}/`;
/** It may lie in the temporary directory too. Node leaves modules open if a thread is ended while it loads them. */
const checkout = `${realpathSync(new URL('../..', import.meta.url))}/`;
const before = new Set(openFiles());

afterAll(() =>
  vi.waitFor(() => {
    const left = openFiles().filter((path) => !before.has(path));
    if (left.length > 0) throw new Error(`This test file has left open: ${left.join(', ')}`);
  }, CLOSE_MS_MAX),
);

function openFiles(): string[] {
  return (existsSync(DESCRIPTORS) ? readdirSync(DESCRIPTORS) : []).flatMap((descriptor) => {
    try {
      const path = readlinkSync(`${DESCRIPTORS}/${descriptor}`).replace(/ \(deleted\)$/, '');
      return path.startsWith(temporary) && !path.startsWith(checkout) ? path : [];
    } catch {
      return []; // It was closed after the listing.
    }
  });
}
