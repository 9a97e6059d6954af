/**
 * Writes the state changes of this cosigner's Raft to a file, one JSON line each. It is for
 * `@quorumsign/testkit/trace-check` and for bug reports.
 */

import { closeSync, openSync, writeSync } from 'node:fs';
import { messageOf, Problem } from '@quorumsign/base';

export interface RaftTrace {
  /** Never throws, because Raft calls it in the middle of a change. */
  write(line: string): void;
  close(): void;
}

/**
 * Opens the file to append. The trace's `write` passes each line to the operating system before
 * it returns. So even after a kill, the file has everything that the process did. `at` is the
 * machine's monotonic clock in nanoseconds. It puts the traces of several cosigners on one machine
 * in order.
 *
 * @param ended - called once, if a line cannot be written. The trace ends there, and signing goes
 *   on
 * @throws Problem `FILE`
 */
export function openRaftTrace(path: string, ended: (reason: string) => void): RaftTrace {
  let file: number;
  try {
    file = openSync(path, 'a', 0o600);
  } catch (cause) {
    const problem = `Raft's trace cannot be appended here (${messageOf(cause)}); check --raft-trace`;
    throw new Problem('FILE', problem, { place: path, cause });
  }
  let hasEnded = false;
  const write = (line: string): void => {
    if (hasEnded) return;
    try {
      writeSync(file, `{"at":"${process.hrtime.bigint()}",${line.slice(1)}\n`);
    } catch (error) {
      hasEnded = true;
      ended(messageOf(error));
    }
  };
  const close = (): void => {
    hasEnded = true;
    closeSync(file);
  };
  return { write, close };
}
