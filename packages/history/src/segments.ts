/** The files of a history. Each is named after the number of its first line. */

import { createHash, randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const NAME = /^([0-9]{12})\.jsonl$/;
const NUMBER_DIGITS = 12;
const HASH_DIGITS = 32;
const NAME_FILE = 'name';
const NAME_BYTES = 8;

export interface Segment {
  readonly path: string;
  /** Number of its first line. */
  readonly first: number;
}

/** @returns from the oldest to the newest; none if the folder does not exist */
export async function listSegments(directory: string): Promise<Segment[]> {
  const names = await readdir(directory).catch(orMissing);
  return (names ?? [])
    .flatMap((name) => {
      const first = NAME.exec(name)?.[1];
      return first === undefined ? [] : [{ path: join(directory, name), first: Number(first) }];
    })
    .sort((a, b) => a.first - b.first);
}

export function segmentAt(directory: string, first: number): Segment {
  return { path: join(directory, `${String(first).padStart(NUMBER_DIGITS, '0')}.jsonl`), first };
}

/** What the next line has in `after`. @param line - without its line break */
export function hashOfLine(line: string): string {
  return createHash('sha256').update(line).digest('hex').slice(0, HASH_DIGITS);
}

/** The complete lines of a file; none if it was removed meanwhile. */
export async function linesOf({ path }: Segment): Promise<string[]> {
  const text = await readFile(path, 'utf8').catch(orMissing);
  return (text ?? '').split('\n').slice(0, -1);
}

/** For `catch`: a file or folder that does not exist is no error. */
export function orMissing(error: unknown): undefined {
  if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
  throw error;
}

/**
 * A random name of the history in a folder, made when it is first asked for. It says whether a home
 * is still the same.
 */
export async function historyName(directory: string): Promise<string> {
  const path = join(directory, NAME_FILE);
  const known = await readFile(path, 'utf8').catch(orMissing);
  if (known !== undefined && known !== '') return known;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const name = randomBytes(NAME_BYTES).toString('hex');
  await writeFile(path, name, { mode: 0o600 });
  return name;
}
