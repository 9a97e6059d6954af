/**
 * The floor for a share that was a shard of Horcrux: above everything that Horcrux can have signed
 * with it.
 *
 * Horcrux writes its state after a share has left, and does not sync it. So the floor is one height
 * above the highest of both state files. Horcrux also begins a new state, of height 0, if it cannot
 * read the old one. So a state of height 0 proves nothing.
 */

import { join } from 'node:path';
import { errnoOf, isProblem, refused, usageError } from '@quorumsign/base';
import { Admission, firstChainRecords } from '@quorumsign/core';
import { compareHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import { badFile } from '../files/problems.js';
import { noTextFile, readTextFile } from '../files/text-file.js';
import { readHorcruxHeight } from '../other-signers/horcrux-files.js';
import { editHomeStore } from '../state/offline-store.js';
import { type HorcruxHome, stateFilesOf } from './horcrux-home.js';

const PID_FILE = 'horcrux.pid';
const PID_BYTES_MAX = 64;

/** What the operator says that the key has signed. */
export interface StatedFloor {
  readonly floor: bigint | undefined;
  readonly neverSigned: boolean;
}

/**
 * @returns undefined if the key has never signed
 * @throws Problem `USAGE`, `REFUSED` while Horcrux runs, `FILE`; Problem `key`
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
    throw badFile(path, problem);
  }
  const files = stateFilesOf(folder, chainId);
  const heights: bigint[] = [];
  for (const file of files)
    await readHorcruxHeight(file).then(
      (height) => heights.push(height),
      (error: unknown) => {
        const isMissing = isProblem(error, 'KEY_FILE_MISSING');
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
    throw badFile(files[0] ?? folder, problem);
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
  const text = await readTextFile(file, PID_BYTES_MAX, 'if Horcrux is stopped for good, remove it').catch(noTextFile);
  if (text === undefined) return true;
  const pid = /^[1-9][0-9]{0,9}$/.test(text.trim()) ? Number(text) : undefined;
  if (pid === undefined || !isRunning(pid)) return false;
  const problem = `Horcrux still runs, as process ${pid}; stop it for good, here and on every other machine, then run this again. If process ${pid} is something else, remove ${file}`;
  throw refused(problem);
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0); // Signal 0 only asks whether the process is there.
    return true;
  } catch (error) {
    return errnoOf(error) === 'EPERM'; // It belongs to another user.
  }
}

/**
 * Raises the floor in the store of a home that gets its share from Horcrux. The store stays the
 * same one. So other cosigners that have heard of it already go on to accept it.
 *
 * Does nothing if the store has a higher mark already.
 *
 * @throws Problem `REFUSED` if the cosigner has taken part, and below this floor; Problem `store`
 */
export async function raiseFloor(home: string, { cluster, cosigner }: Config, floor: MarkRecord): Promise<void> {
  await editHomeStore(home, { cluster, cosigner }, async ({ marks, chainRecords, admission }, append) => {
    const mark = marks.find(({ chainId }) => chainId === floor.chainId);
    if (mark !== undefined && compareHrs(floor, mark) <= 0) return;
    if (admission !== Admission.FIRST) {
      const problem = `Horcrux has signed after this cosigner began to: up to height ${floor.height - 1n}, and ${cosigner} is at ${mark?.height ?? 0n}. Two signers of one key sign twice. Stop all cosigners and Horcrux everywhere; set chains[].floor in every quorumsign.yaml to a height above the latest height of every node; then start the cosigners`;
      throw refused(problem);
    }
    await append(firstChainRecords({ chainId: floor.chainId, floor }, { marks, chainRecords }));
  });
}
