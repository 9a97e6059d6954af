/**
 * Reads small text files with a size limit. If a file cannot be read, the error says why in words.
 */

import { asUtf8, messageOf, Problem, readInput } from '@quorumsign/base';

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
    throw new Problem({ code: 'FILE', path, problem: fileProblem(cause) }, { cause });
  });
  if (content.length <= bytesMax) return content;
  throw new Problem({ code: 'FILE', path, problem: `the file is longer than ${bytesMax} bytes` });
}

function notEmpty(content: Buffer, path: string, whenEmpty: string): Buffer {
  if (content.toString('utf8').trim() !== '') return content;
  throw new Problem({ code: 'FILE', path, problem: `the file is empty; ${whenEmpty}` });
}

/** An errno in words. */
export function fileProblem(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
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
