/** The log of a running cosigner. It never makes the signing thread wait, and never piles up in memory. */

import { createWriteStream } from 'node:fs';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import { isJournal } from './journal.js';

const WAITING_BYTES_MAX = 1 << 20;
const STDERR = 2;

export interface LogOutput {
  readonly isJournal: boolean;
  /** @returns false if the line was dropped, because too much waits */
  write(text: string): boolean;
  drained(): Promise<unknown>;
}

/** Node writes to a file or a terminal on the calling thread. A hung disk, or Ctrl-S, would stop the process. */
export function withoutBlocking(stream: typeof process.stderr): Writable {
  const { fd, isTTY } = stream;
  if (stream instanceof Socket && !isTTY) return stream;
  return createWriteStream('', { fd, autoClose: false }).on('error', () => {});
}

/**
 * @param open - is called again after a failed write, because a full disk may have room later
 * @param journalStream - `JOURNAL_STREAM`, if the log goes to standard error
 */
export function logOutput(open: () => Writable, journalStream?: string): LogOutput {
  let stream: Writable | undefined;
  let last: Promise<unknown> = Promise.resolve();
  return {
    isJournal: isJournal(STDERR, journalStream),
    write: (text) => {
      if (!stream?.writable) stream = open();
      if (stream.writableLength >= WAITING_BYTES_MAX) return false;
      last = new Promise((resolve) => stream?.write(text, resolve));
      return true;
    },
    drained: () => last,
  };
}
