/**
 * The floor for a share that was a shard of Horcrux: above everything that Horcrux can have signed
 * with it.
 *
 * Horcrux writes its state after a share has left, and does not sync it. So the floor is one height
 * above the highest of both state files. Horcrux also begins a new state, of height 0, if it cannot
 * read the old one. So a state of height 0 proves nothing.
 */

import { join } from 'node:path';
import { Problem, usageError } from '@quorumsign/base';
import { KeystoreError } from '../keystore/errors.js';
import { readHorcruxHeight } from '../keystore/horcrux-files.js';
import { readTextFile } from '../text-file.js';
import type { HorcruxHome } from './horcrux-home.js';

const PID_FILE = 'horcrux.pid';
const PID_BYTES_MAX = 64;

/** What the operator says that the key has signed. */
export interface StatedFloor {
  readonly floor: bigint | undefined;
  readonly neverSigned: boolean;
}

/**
 * @returns undefined if the key has never signed
 * @throws Problem `USAGE`, `REFUSED` while Horcrux runs, `FILE`; KeystoreError
 */
export async function horcruxFloor(
  { folder }: HorcruxHome,
  chainId: string,
  stated: StatedFloor,
): Promise<bigint | undefined> {
  const hasEnded = await hasHorcruxEnded(folder);
  if (stated.floor !== undefined && stated.neverSigned) throw usageError('give --floor or --never-signed, not both');
  const given = stated.floor ?? 0n;
  if (!hasEnded && given === 0n) {
    const path = join(folder, PID_FILE);
    const problem =
      'Horcrux left its PID file. It did not shut down cleanly, or this directory is an old copy, so its sign state may be behind. Give --floor HEIGHT, a height above the latest height of every node';
    throw new Problem({ code: 'FILE', path, problem });
  }
  const files = ['share_sign_state', 'priv_validator_state'].map((name) =>
    join(folder, 'state', `${chainId}_${name}.json`),
  );
  const heights: bigint[] = [];
  for (const file of files)
    await readHorcruxHeight(file).then(
      (height) => heights.push(height),
      (error: unknown) => {
        const isMissing = error instanceof KeystoreError && error.detail.code === 'KEY_FILE_MISSING';
        // The operator's floor stands in for a damaged state.
        if (!isMissing && given === 0n) throw error;
      },
    );
  const highest = heights.reduce((a, b) => (a > b ? a : b), 0n);
  if (highest > 0n && stated.neverSigned)
    throw usageError(`--never-signed is not true: ${folder}/state has height ${highest}`);
  if (highest === 0n && given === 0n && !stated.neverSigned) {
    const found = heights.length === 0 ? 'no sign state' : 'height 0, which it also writes when it has lost its state';
    const problem = `Horcrux has left ${found}; give --floor HEIGHT, a height above the latest height of every node, or --never-signed if this key has never signed anything`;
    throw new Problem({ code: 'FILE', path: files[0] ?? folder, problem });
  }
  const own = highest === 0n ? 0n : highest + 1n;
  const floor = given > own ? given : own;
  return floor === 0n ? undefined : floor;
}

/**
 * Horcrux has the number of its process in `horcrux.pid` while it runs, and removes the file when
 * it ends.
 *
 * @returns whether it has ended in order. @throws Problem `REFUSED` while it runs
 */
async function hasHorcruxEnded(folder: string): Promise<boolean> {
  const file = join(folder, PID_FILE);
  const text = await readTextFile(file, PID_BYTES_MAX, 'if Horcrux is stopped for good, remove it').catch(
    (error: unknown) => {
      const cause = error instanceof Problem ? error.cause : undefined;
      if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return undefined;
      throw error;
    },
  );
  if (text === undefined) return true;
  const pid = /^[1-9][0-9]{0,9}$/.test(text.trim()) ? Number(text) : undefined;
  if (pid === undefined || !isRunning(pid)) return false;
  const problem = `Horcrux still runs, as process ${pid}; stop it for good, here and on every other machine, then run this again. If process ${pid} is something else, remove ${file}`;
  throw new Problem({ code: 'REFUSED', problem });
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0); // Signal 0 only asks whether the process is there.
    return true;
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM'; // It belongs to another user.
  }
}
