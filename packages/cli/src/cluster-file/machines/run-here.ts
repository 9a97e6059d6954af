/** Runs a program on this computer to its end, such as ssh with one of root's scripts. */

import { execFile } from 'node:child_process';
import { LINE_CHARACTERS_MAX as ANSWER_BYTES_MAX } from '../../channel/messages.js';

/** The exit code of ssh for its own errors. Here it is also that of any program that gives no answer. */
export const NO_ANSWER = 255;

export interface RunOptions {
  readonly stdin?: string | Uint8Array | undefined;
  readonly timeoutMs: number;
  /** Ends the program here. What it has started on another machine goes on. */
  readonly signal?: AbortSignal | undefined;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Never rejects. */
export function runHere([program = '', ...args]: readonly string[], options: RunOptions): Promise<Outcome> {
  const { stdin, timeoutMs, signal } = options;
  return new Promise((resolve) => {
    const giveUp = (why: string): void => resolve({ code: NO_ANSWER, stdout: '', stderr: why });
    if (signal?.aborted) return giveUp('interrupted');
    const limits = { timeout: timeoutMs, maxBuffer: ANSWER_BYTES_MAX, killSignal: 'SIGKILL' } as const;
    const child = execFile(program, args, { ...limits, signal }, (error, stdout, stderr) => {
      const code = error === null ? 0 : (error.code ?? NO_ANSWER);
      if (code === 'ABORT_ERR') giveUp('interrupted');
      else if (code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER')
        giveUp(`its answer is longer than ${ANSWER_BYTES_MAX} bytes`);
      else if (typeof code === 'string') giveUp(`${program} cannot be run on this computer (${error?.message})`);
      else if (error?.killed) giveUp(`no answer within ${timeoutMs / 1000} s`);
      else resolve({ code, stdout, stderr });
    });
    // A program may end without reading its input. Its exit code says why.
    child.stdin?.on('error', () => {});
    child.stdin?.end(stdin);
  });
}
