/**
 * Ties a command on a cosigner's machine to the operator who has given it with `--file`. Neither ssh
 * nor kubectl ends a command when its caller is gone, and a dead connection can look open for hours.
 *
 * So the command sends a ping each second, and the operator's computer answers each with a line.
 * The first line is `BEGIN` and the command's input, in base64. The command waits for it, so one
 * that arrives late never runs. It ends when the answers do.
 */

import { openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type { HomeContext } from '../context.js';

/** On standard error. No message has this control character. */
export const PING = '\u0005';
/** A gateway may add a line break of its own, which must not count as an answer. */
export const BEGIN = 'begin ';
const PING_MS = 1000;
/** Pings are counted in place of time, so that a command which is busy itself is not cancelled. */
const UNANSWERED_MAX = 5;
/** A sign state has at most 1 MiB. */
const INPUT_CHARACTERS_MAX = 2 * 1024 * 1024;

export interface Tether extends Pick<HomeContext, 'stderr'> {
  readonly input: Readable;
  every(intervalMs: number, callback: () => void): () => void;
  /** Ends the process at once. That closes the admin socket, so the cosigner drops the request. */
  cancel(): void;
}

/** Holds for the rest of the process. @returns the command's input, when the command may begin */
export function holdTether({ input, stderr, every, cancel }: Tether): Promise<Buffer> {
  return new Promise((resolve) => {
    let line: string | undefined = '';
    let unanswered = 0;
    const ping = (): void => (unanswered++ < UNANSWERED_MAX ? stderr.write(PING) : cancel());
    input.on('end', cancel).on('error', cancel);
    input.on('data', (chunk: Buffer) => {
      unanswered = 0;
      if (line === undefined) return;
      line += String(chunk);
      if (line.length > INPUT_CHARACTERS_MAX) return cancel();
      if (!line.includes('\n')) return;
      if (!line.startsWith(BEGIN)) return cancel();
      resolve(Buffer.from(line.slice(BEGIN.length), 'base64'));
      line = undefined;
    });
    every(PING_MS, ping);
    ping();
  });
}

/**
 * The standard input stays open, so a command reads its input from a file that has no name any more.
 * A pod can write only to its home.
 *
 * @returns a path that this process can read once
 */
export function inputAsFile(home: string, input: Uint8Array): string {
  const file = join(home, `input.${process.pid}.tmp`);
  try {
    writeFileSync(file, input, { mode: 0o600 });
    return `/dev/fd/${openSync(file, 'r')}`;
  } finally {
    rmSync(file, { force: true });
  }
}
