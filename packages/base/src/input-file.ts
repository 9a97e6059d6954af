/**
 * Reads a file once, completely and up to a limit.
 *
 * The file may be a pipe: `/dev/stdin`, the `<(…)` of a shell, or a FIFO. The length of a pipe is
 * known only at its end, and a pipe cannot be read again.
 */

import { closeSync, fstat, open, read, type Stats } from 'node:fs';
import { promisify } from 'node:util';

const [openFile, statFile, readFile] = [promisify(open), promisify(fstat), promisify(read)];

/**
 * Paths of files that were open when this process started. Opening them again fails behind sudo
 * (EACCES) and for a socket (ENXIO).
 */
const INHERITED = /^(?:\/dev\/fd|\/proc\/self\/fd)\/(\d{1,9})$/;
const BUFFER_BYTES_MIN = 4096;

/**
 * Reads at most `bytesMax` + 1 bytes. If the result is longer than `bytesMax`, the file is too
 * long.
 *
 * @param check - gets the stats of the open file, before anything is read
 * @throws what node:fs throws, and what `check` throws
 */
export async function readInput(
  path: string,
  bytesMax: number,
  check: (found: Stats) => Promise<void> | void = () => {},
): Promise<Buffer> {
  const inherited = path === '/dev/stdin' ? '0' : INHERITED.exec(path)?.[1];
  const descriptor = inherited === undefined ? await openFile(path, 'r') : Number(inherited);
  try {
    const found = await statFile(descriptor);
    await check(found);
    return await readAll(descriptor, found.size, bytesMax + 1);
  } finally {
    if (inherited === undefined) closeSync(descriptor);
  }
}

/** @param lengthGuess - 0 for a pipe; a file may grow while it is read */
async function readAll(descriptor: number, lengthGuess: number, lengthMax: number): Promise<Buffer> {
  let buffer = Buffer.alloc(Math.min(lengthMax, Math.max(lengthGuess + 1, BUFFER_BYTES_MIN)));
  let length = 0;
  for (;;) {
    const { bytesRead } = await readFile(descriptor, buffer, length, buffer.length - length, null);
    length += bytesRead;
    if (bytesRead === 0 || length === lengthMax) return buffer.subarray(0, length);
    if (length < buffer.length) continue;
    const longer = Buffer.alloc(Math.min(lengthMax, 2 * buffer.length));
    buffer.copy(longer);
    buffer.fill(0); // it may hold a key
    buffer = longer;
  }
}
