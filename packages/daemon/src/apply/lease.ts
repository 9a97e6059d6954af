/**
 * Lets one run of `cluster apply` at a time change a home. The lease is a directory with one empty
 * file, which is named after the run. It is taken by a rename, so only one of two runs gets it.
 */

import { mkdir, readdir, rename, rm, rmdir, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { refused } from '@quorumsign/base';
import type { HomeReport } from './messages.js';

/** A run that was silent for so long has ended. No step waits as long. */
export const LEASE_MS: number = 10 * 60_000;
const DIRECTORY = 'apply.lock';

export async function readLease(home: string, now: Date): Promise<HomeReport['lease']> {
  const [run] = await readdir(join(home, DIRECTORY)).catch((): string[] => []);
  if (run === undefined) return undefined;
  const found = await stat(join(home, DIRECTORY, run)).catch(() => undefined);
  return found && { run, idleMs: now.getTime() - found.mtimeMs };
}

/** @param replaces - a run that has ended. @throws Problem `REFUSED` */
export async function takeLease(home: string, run: string, replaces: string | undefined, now: Date): Promise<void> {
  const directory = join(home, DIRECTORY);
  if (replaces === undefined) {
    const building = `${directory}.${run}`;
    await mkdir(building, { mode: 0o700 });
    await writeFile(join(building, run), '', { mode: 0o600 });
    await rename(building, directory).catch(() => rm(building, { recursive: true }));
  } else {
    // If another run was faster, the check below says so.
    await rename(join(directory, replaces), join(directory, run)).catch(() => undefined);
  }
  await assertLease(home, run, now);
}

/** @returns whether this run has the lease */
export function renewLease(home: string, run: string, now: Date): Promise<boolean> {
  return utimes(join(home, DIRECTORY, run), now, now).then(
    () => true,
    () => false,
  );
}

/** @throws Problem `REFUSED` */
export async function assertLease(home: string, run: string, now: Date): Promise<void> {
  if (await renewLease(home, run, now)) return;
  throw refused('Another run is changing this machine. Wait until it has ended');
}

export async function releaseLease(home: string, run: string): Promise<void> {
  await rm(join(home, DIRECTORY, run), { force: true });
  // The directory stays if another run has the lease.
  await rmdir(join(home, DIRECTORY)).catch(() => undefined);
}
