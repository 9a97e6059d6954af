/**
 * Reads small text files with a size limit. If a file cannot be read, the error says why in words.
 */

import { readdir } from 'node:fs/promises';
import {
  assertKnownVersion,
  asUtf8,
  errnoOf,
  type Format,
  isMissing,
  isProblem,
  messageOf,
  readInput,
  versionKey,
} from '@quorumsign/base';
import { jsonIn } from './json.js';
import { badFile } from './problems.js';

/**
 * Reads a text file or a pipe, however an editor has saved it.
 *
 * @param whenEmpty - what to do about an empty file, which a full disk or a crash can leave
 * @throws Problem `FILE`
 */
export async function readTextFile(path: string, bytesMax: number, whenEmpty = 'check the path'): Promise<string> {
  return notEmpty(asUtf8(await readBytes(path, bytesMax)), path, whenEmpty).toString('utf8');
}

/** The same for a file in which every byte counts. */
export async function readFileAsIs(path: string, bytesMax: number, whenEmpty = 'check the path'): Promise<Buffer> {
  return notEmpty(await readBytes(path, bytesMax), path, whenEmpty);
}

async function readBytes(path: string, bytesMax: number): Promise<Buffer> {
  const content = await readInput(path, bytesMax).catch((cause: unknown) => {
    throw badFile(path, fileProblem(cause), cause);
  });
  if (content.length <= bytesMax) return content;
  throw badFile(path, `the file is longer than ${bytesMax} bytes`);
}

function notEmpty(content: Buffer, path: string, whenEmpty: string): Buffer {
  if (content.toString('utf8').trim() !== '') return content;
  throw badFile(path, `the file is empty; ${whenEmpty}`);
}

/** An errno in words. */
export function fileProblem(error: unknown): string {
  const code = errnoOf(error) ?? '';
  switch (code) {
    case 'ENOENT':
      return 'no such file; check the path';
    case 'EACCES':
    case 'EPERM':
      return 'no permission; check its owner and mode, and those of the directories above it';
    case 'EISDIR':
      return 'this is a directory, not a file';
    default:
      return messageOf(error);
  }
}

/** The names in a folder; none if there is no such folder. @throws Problem `FILE` */
export async function namesIn(folder: string): Promise<string[]> {
  return await readdir(folder).catch((cause: unknown): string[] => {
    if (isMissing(cause)) return [];
    throw badFile(folder, `It cannot be read: ${fileProblem(cause)}`, cause);
  });
}

/** For a `catch` after {@link readTextFile}, where the file need not be there. */
export function noTextFile(error: unknown): undefined {
  if (isProblem(error, 'FILE') && isMissing(error.cause)) return undefined;
  throw error;
}

/**
 * A JSON file of our own, without a check of its fields.
 *
 * @returns undefined if it is missing or damaged
 * @throws Problem `NEWER_RELEASE`
 */
export async function readOwnJson(format: Format, path: string, bytesMax: number): Promise<unknown> {
  const found = await readTextFile(path, bytesMax).then(jsonIn, () => undefined);
  assertKnownVersion(format, versionKey(found), path);
  return found;
}
