/** The process on this computer that carries one command, and the operator's end of its tether. */

import { spawn } from 'node:child_process';
import { BEGIN, PING } from '@quorumsign/home/apply';

/** The backup of the largest cluster is about half of this. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** Twice the time that ssh has to connect. A command that hears nothing ends itself after 6 s. */
export const SILENCE_MS_MAX = 20_000;
/** The exit code of ssh for its own errors. Here it is also that of any program that gives no answer. */
export const NO_ANSWER = 255;

export interface RunOptions {
  readonly stdin?: string | Uint8Array | undefined;
  readonly timeoutMs: number;
  /** Ends the channel. On another machine, only a tethered command ends with it. */
  readonly signal?: AbortSignal | undefined;
  /** The command calls `holdTether`. */
  readonly isTethered?: boolean;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  /**
   * A tethered command has not begun, and never will. `late`: the channel started it only after its
   * input was closed, as a gateway does that first reads all input.
   */
  readonly notBegun?: 'unheard' | 'late';
}

/** Never rejects. */
export function runHere([program = '', ...args]: readonly string[], options: RunOptions): Promise<Outcome> {
  const { stdin, timeoutMs, signal, isTethered } = options;
  return new Promise((resolve) => {
    if (signal?.aborted) return resolve({ code: NO_ANSWER, stdout: '', stderr: 'interrupted', notBegun: 'unheard' });
    const child = spawn(program, args);
    const chunks: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
    let bytes = 0;
    let notBegun: Outcome['notBegun'] = isTethered ? 'unheard' : undefined;
    let silence: NodeJS.Timeout | undefined;
    const end = (outcome: Outcome): void => {
      clearTimeout(timer);
      clearTimeout(silence);
      signal?.removeEventListener('abort', interrupt);
      resolve({ ...outcome, ...(notBegun && { notBegun }) });
    };
    const giveUp = (stderr: string): void => {
      child.kill('SIGKILL');
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
      end({ code: NO_ANSWER, stdout: '', stderr });
    };
    const interrupt = (): void => giveUp('interrupted');
    const awaitPing = (ms: number = SILENCE_MS_MAX): void => {
      clearTimeout(silence);
      silence = setTimeout(() => {
        if (!notBegun || child.stdin.writableEnded) return giveUp(`no answer within ${ms / 1000} s`);
        child.stdin.end();
        // Nothing can begin any more, so a slow machine may take its time.
        awaitPing(3 * SILENCE_MS_MAX);
      }, ms);
    };
    const answerPing = (): void => {
      const isOpen = !child.stdin.writableEnded;
      if (isOpen) child.stdin.write(`${notBegun ? BEGIN + Buffer.from(stdin ?? '').toString('base64') : ''}\n`);
      notBegun = isOpen ? undefined : 'late';
      awaitPing();
    };
    const timer = setTimeout(() => giveUp(`no answer within ${timeoutMs / 1000} s`), timeoutMs);
    signal?.addEventListener('abort', interrupt);
    for (const name of ['stdout', 'stderr'] as const)
      child[name].on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > ANSWER_BYTES_MAX) return giveUp(`its answer is longer than ${ANSWER_BYTES_MAX} bytes`);
        chunks[name].push(chunk);
        if (isTethered && chunk.includes(PING)) answerPing();
      });
    child.on('error', (error) => giveUp(`${program} cannot be run on this computer (${error.message})`));
    child.on('close', (code) => {
      const [stdout, stderr] = [String(Buffer.concat(chunks.stdout)), String(Buffer.concat(chunks.stderr))];
      end({ code: code ?? NO_ANSWER, stdout, stderr: stderr.replaceAll(PING, '') });
    });
    // A program may end without reading its input. Its exit code says why.
    child.stdin.on('error', () => {});
    if (isTethered) awaitPing();
    else child.stdin.end(stdin);
  });
}
