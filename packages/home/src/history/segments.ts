/** The files of a history. Each is named after the number of its first line, and may be packed with Brotli. */

import { hash, randomBytes } from 'node:crypto';
import { mkdir, open, readdir, readFile, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import { brotliDecompress } from 'node:zlib';
import { isProblem, Problem } from '@quorumsign/base';
import { orMissing } from '../files/problems.js';

const NAME = /^[0-9]{12}\.jsonl(\.br)?$/;
/** A packed file has this after the name that it had. */
export const PACKED = '.br';
/** A file has 4 MiB, and one more write. */
const UNPACKING = { maxOutputLength: 64 * 1024 * 1024, chunkSize: 1024 * 1024 };
/** So much of a file says with which height it begins: a hundred lines. */
const HEAD_BYTES = 64 * 1024;
/** Work on so many bytes takes about a millisecond. */
const SLICE_BYTES = 256 * 1024;
const NUMBER_DIGITS = 12;
const HASH_DIGITS = 32;
const NAME_FILE = 'name';
const NAME_BYTES = 8;

export interface Segment {
  /** Without {@link PACKED}. */
  readonly path: string;
  /** Number of its first line. */
  readonly first: number;
  /** When it was listed. It may be packed at any moment. */
  readonly isPacked: boolean;
}

/** @returns from the oldest to the newest; none if the folder does not exist */
export async function listSegments(directory: string): Promise<Segment[]> {
  const names = new Set(await readdir(directory).catch(orMissing));
  const folder = join(directory, sep);
  return [...names]
    .flatMap((name) => {
      const isPacked = name.endsWith(PACKED);
      const plain = isPacked ? name.slice(0, -PACKED.length) : name;
      // Both are there for a moment, and after a crash.
      if (!NAME.test(name) || (isPacked && names.has(plain))) return [];
      return { path: folder + plain, first: Number.parseInt(name, 10), isPacked };
    })
    .sort((a, b) => a.first - b.first);
}

export function segmentAt(directory: string, first: number): Segment {
  return { path: join(directory, `${numberInName(first)}.jsonl`), first, isPacked: false };
}

export function numberInName(n: number): string {
  return String(n).padStart(NUMBER_DIGITS, '0');
}

/** What the next line has in `after`. @param line - without its line break */
export function hashOfLine(line: string): string {
  return hash('sha256', line).slice(0, HASH_DIGITS);
}

/** Empty if the file was removed meanwhile. @throws Problem `HISTORY_DAMAGED` */
export async function contentOf({ path }: Segment): Promise<Buffer> {
  const plain = await readFile(path).catch(orMissing);
  if (plain !== undefined) return plain;
  const packed = await readFile(path + PACKED).catch(orMissing);
  if (packed === undefined) return Buffer.alloc(0);
  return promisify(brotliDecompress)(packed, UNPACKING).catch((cause: unknown) => {
    throw new Problem('HISTORY_DAMAGED', `${path}${PACKED} is damaged, and cannot be unpacked`, { cause });
  });
}

/** The complete lines of a file; none if it was removed meanwhile. @throws Problem `HISTORY_DAMAGED` */
export async function linesOf(segment: Segment): Promise<string[]> {
  return completeLines(await contentOf(segment));
}

/** The first lines of a file; none if it was removed meanwhile. @throws Problem `HISTORY_DAMAGED` */
export async function headOf(segment: Segment): Promise<string[]> {
  await using file = await open(segment.path).catch(orMissing);
  if (file === undefined) return completeLines((await contentOf(segment)).subarray(0, HEAD_BYTES));
  const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  return completeLines(buffer.subarray(0, bytesRead));
}

/** The complete lines, some hundred at a time. Votes are signed in between. */
export async function* slicesOf(content: Buffer): AsyncGenerator<string[]> {
  for (let from = 0; from < content.length;) {
    if (from > 0) await nextTurn();
    const to = content.indexOf('\n', from + SLICE_BYTES) + 1 || content.length;
    yield completeLines(content.subarray(from, to));
    from = to;
  }
}

function completeLines(bytes: Buffer): string[] {
  return bytes.toString('utf8').split('\n').slice(0, -1);
}

/** For `catch`, where a damaged file must not hold up the others. `verifyHistory` reports it. */
export function orDamaged(error: unknown): undefined {
  if (isProblem(error, 'HISTORY_DAMAGED')) return undefined;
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
