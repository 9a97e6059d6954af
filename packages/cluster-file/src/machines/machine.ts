/** Runs a program on a cosigner's machine: through the operator's own ssh, through kubectl, or here. */

import { spawn } from 'node:child_process';
import type { CosignerEntry, Wanted } from '../file/schema.js';

/** The backup of the largest cluster is about half of this. */
const ANSWER_BYTES_MAX = 32 * 1024 * 1024;
/** The exit code of ssh for its own errors. Here it is also that of any program that gives no answer. */
export const NO_ANSWER = 255;

export interface RunOptions {
  readonly stdin?: string | Uint8Array | undefined;
  readonly timeoutMs: number;
}

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Machine {
  readonly name: string;
  /** Each element of `argv` arrives as one argument, whatever it contains. */
  run(argv: readonly string[], options: RunOptions): Promise<Outcome>;
}

export function connect(entry: CosignerEntry, wanted: Pick<Wanted, 'sshConfig'>): Machine {
  return {
    name: entry.name,
    run: async (argv, options) => {
      const outcome = await runHere(commandLine(entry, wanted, argv), options);
      // kubectl ends with 1 for its own errors too. It prints this line only if the command has run.
      const ended = /^command terminated with exit code \d+\n/m;
      if (entry.kubectl === undefined || outcome.code === 0) return outcome;
      const stderr = outcome.stderr.replace(ended, '');
      return { ...outcome, stderr, code: stderr === outcome.stderr ? NO_ANSWER : outcome.code };
    },
  };
}

export function commandLine(
  { name, ssh, kubectl, sudo }: CosignerEntry,
  { sshConfig }: Pick<Wanted, 'sshConfig'>,
  argv: readonly string[],
): string[] {
  if (kubectl !== undefined) {
    const context = kubectl.context === undefined ? [] : [`--context=${kubectl.context}`];
    return ['kubectl', ...context, '-n', kubectl.namespace, 'exec', '-i', `${name}-0`, '-c', 'cosigner', '--', ...argv];
  }
  const command = sudo ? ['sudo', '-n', '--', ...argv] : [...argv];
  if (ssh === undefined) return command;
  // With a forwarded agent, one compromised cosigner could log in to the others.
  const options = ['-a', '-x', '-T', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=10'];
  return [
    'ssh',
    ...(sshConfig === undefined ? [] : ['-F', sshConfig]),
    ...options,
    '--',
    ssh,
    command.map(quote).join(' '),
  ];
}

/** ssh hands one line to the login shell. Backslashes stand outside the quotes, because fish reads them inside. */
function quote(text: string): string {
  return `'${text.replace(/['\\]/g, (mark) => `'\\${mark}'`)}'`;
}

function runHere([program = '', ...args]: readonly string[], { stdin, timeoutMs }: RunOptions): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = spawn(program, args);
    const chunks: Record<'stdout' | 'stderr', Buffer[]> = { stdout: [], stderr: [] };
    let bytes = 0;
    const giveUp = (stderr: string): void => {
      clearTimeout(timer);
      child.kill('SIGKILL');
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
      resolve({ code: NO_ANSWER, stdout: '', stderr });
    };
    const timer = setTimeout(() => giveUp(`no answer within ${timeoutMs / 1000} s`), timeoutMs);
    for (const name of ['stdout', 'stderr'] as const)
      child[name].on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes > ANSWER_BYTES_MAX) giveUp(`its answer is longer than ${ANSWER_BYTES_MAX} bytes`);
        else chunks[name].push(chunk);
      });
    child.on('error', (error) => giveUp(`${program} cannot be run on this computer (${error.message})`));
    child.on('close', (code) => {
      clearTimeout(timer);
      const [stdout, stderr] = [String(Buffer.concat(chunks.stdout)), String(Buffer.concat(chunks.stderr))];
      resolve({ code: code ?? NO_ANSWER, stdout, stderr });
    });
    // A program may end without reading its input. Its exit code says why.
    child.stdin.on('error', () => {}).end(stdin);
  });
}
