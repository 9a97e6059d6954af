/** Runs a program on this computer to its end, such as ssh with one of root's scripts. */

import { spawn } from 'node:child_process';
import { LINE_CHARACTERS_MAX as ANSWER_BYTES_MAX } from '@quorumsign/home/channel';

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
    if (signal?.aborted) return resolve({ code: NO_ANSWER, stdout: '', stderr: 'interrupted' });
    const child = spawn(program, args);
    const chunks: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
    let bytes = 0;
    const end = (outcome: Outcome): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', interrupt);
      resolve(outcome);
    };
    const giveUp = (stderr: string): void => {
      child.kill('SIGKILL');
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
      end({ code: NO_ANSWER, stdout: '', stderr });
    };
    const interrupt = (): void => giveUp('interrupted');
    const timer = setTimeout(() => giveUp(`no answer within ${timeoutMs / 1000} s`), timeoutMs);
    signal?.addEventListener('abort', interrupt);
    for (const name of ['stdout', 'stderr'] as const)
      child[name].on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > ANSWER_BYTES_MAX) return giveUp(`its answer is longer than ${ANSWER_BYTES_MAX} bytes`);
        chunks[name].push(chunk);
      });
    child.on('error', (error) => giveUp(`${program} cannot be run on this computer (${error.message})`));
    child.on('close', (code) => {
      const [stdout, stderr] = [String(Buffer.concat(chunks.stdout)), String(Buffer.concat(chunks.stderr))];
      end({ code: code ?? NO_ANSWER, stdout, stderr });
    });
    // A program may end without reading its input. Its exit code says why.
    child.stdin.on('error', () => {});
    child.stdin.end(stdin);
  });
}
