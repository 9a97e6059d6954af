/**
 * The acts of a home are a history of their own. Votes would push them out of the other one within days, and only a
 * running cosigner may write there. These are never removed, and a command writes them while the cosigner is stopped.
 */

import { mkdir, open } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { isProblem } from '@quorumsign/base';
import { whileLocked } from '../store/node-lock.js';
import type { ActEntry, ActEvent } from './event.js';
import { historyBegin, parseLines, type Verified, verifyHistory } from './reader.js';
import { linesOf, listSegments, segmentAt } from './segments.js';
import { findEnd, lineOf } from './writer.js';

/** Each command reads the last two files. */
const FILE_BYTES = 128 * 1024;
const LOCK_TRIES_MAX = 100;
const LOCK_MS = 20;

/** @returns false if the act is there already. @throws Problem `STORE_LOCKED`; and what the disk says */
export async function appendAct(directory: string, act: ActEvent, now: Date): Promise<boolean> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  for (let tries = 1; ; tries++) {
    try {
      return await whileLocked(directory, () => append(directory, act, now));
    } catch (error) {
      if (!isProblem(error, 'STORE_LOCKED') || tries === LOCK_TRIES_MAX) throw error;
      await sleep(LOCK_MS);
    }
  }
}

async function append(directory: string, act: ActEvent, now: Date): Promise<boolean> {
  // An act has one entry for its beginning, and at most one for a failure.
  const known = await recentActs(directory, act.id);
  if (known.some(({ id, failure }) => id === act.id && !failure === !act.failure)) return false;
  const last = await findEnd(directory);
  const { next, after } = last ?? { next: 1, after: '' };
  const { path } = last !== undefined && last.bytes < FILE_BYTES ? last : segmentAt(directory, next);
  await using file = await open(path, 'a', 0o600);
  await file.appendFile(`${lineOf({ n: next, at: now.toISOString(), after }, act)}\n`);
  await file.sync();
  return true;
}

/** @returns those of the last few hundred acts that have this text somewhere, oldest first */
export async function recentActs(directory: string, text: string): Promise<ActEntry[]> {
  const files = await Promise.all((await listSegments(directory)).slice(-2).map((each) => linesOf(each)));
  const lines = files.flat().filter((line) => line.includes(text));
  return parseLines(lines).filter((entry) => entry.kind === 'act');
}

export async function verifyActs(directory: string): Promise<Verified> {
  const verified = await verifyHistory(directory);
  const begin = await historyBegin(directory);
  const problems = [...(begin?.isComplete === false ? ['the first entries are missing'] : []), ...verified.problems];
  return { ...verified, problems: problems.map((each) => `among the acts, ${each}`) };
}
