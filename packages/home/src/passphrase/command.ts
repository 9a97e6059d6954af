/**
 * Runs `keys.passphraseCommand`, which fetches the passphrase from a secret store.
 *
 * There is no shell. Nothing that the command prints, and none of its arguments, ever reaches a
 * message: each may hold the secret. The command has a process group of its own, so that its
 * children end with it.
 *
 * A command that fails, hangs or prints nothing may work later (`PASSPHRASE_COMMAND`). One that
 * cannot be started, or prints something that is no passphrase, will not (`USAGE`).
 */

import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { errnoOf, Problem, usageError } from '@quorumsign/base';
import { assertNotRootIn } from '../checks/permissions.js';
import type { HomeContext } from '../context.js';
import { fileProblem } from '../files/text-file.js';

/** Enough for a store's own retries, and well within the two minutes of the chart's startup probe. */
const PASSPHRASE_COMMAND_MS_MAX = 30_000;
/** As for a passphrase file. */
const PASSPHRASE_OUTPUT_BYTES_MAX = 4096;

/** An agent that the command has started may hold the output open for good. */
const DRAIN_MS = 1000;

/** The machine lacks processes, memory or files at the moment, or the program is being replaced. */
const PASSING = ['EAGAIN', 'ENOMEM', 'EMFILE', 'ENFILE', 'ETXTBSY'];

export interface PassphraseCommand {
  /** The command runs in this directory. */
  readonly home: string;
  readonly argv: readonly string[];
}

type Outcome =
  | { readonly kind: 'printed'; readonly output: Buffer }
  | { readonly kind: 'failed'; readonly how: string }
  | { readonly kind: 'unstarted'; readonly cause: unknown }
  | { readonly kind: 'too-long' | 'stopped' };

/**
 * @returns what the command has printed, with its line end
 * @throws Problem `PASSPHRASE_COMMAND`, `USAGE`
 */
export async function runPassphraseCommand(
  command: PassphraseCommand,
  context: Pick<HomeContext, 'environment' | 'onStop'>,
  timeoutMs: number = PASSPHRASE_COMMAND_MS_MAX,
): Promise<string> {
  // The cosigner's user can edit quorumsign.yaml, and must not become root by that.
  await assertNotRootIn(command.home);
  const outcome = await runOnce(command, context, timeoutMs).catch(unstarted);
  const name = `keys.passphraseCommand (${command.argv[0]})`;
  const failed = (how: string) =>
    new Problem(
      'PASSPHRASE_COMMAND',
      `${name} ${how}. The secret store may be away. The command's output is never logged: to see it, run the command by hand in ${command.home}, with the cosigner's user and environment`,
      { isStopped: false },
    );
  switch (outcome.kind) {
    case 'stopped':
      throw new Problem('PASSPHRASE_COMMAND', `${name} was stopped`, { isStopped: true });
    case 'failed':
      throw failed(outcome.how);
    case 'unstarted':
      throw usageError(`${name} cannot be started: ${fileProblem(outcome.cause)}`);
    case 'too-long':
      throw usageError(
        `${name} printed more than ${PASSPHRASE_OUTPUT_BYTES_MAX} bytes. It must print only the passphrase`,
      );
    case 'printed': {
      // Decoding would make all other bytes the same character, and the secret easy to guess.
      if (!isUtf8(outcome.output))
        throw usageError(`${name} printed bytes that are not text. Store the secret in base64`);
      const text = outcome.output.toString('utf8');
      // A pipeline ends with the exit code of its last program, also when the first one has failed.
      if (text.trim() === '') throw failed('printed nothing');
      return text;
    }
  }
}

function runOnce(
  { home, argv: [program = '', ...args] }: PassphraseCommand,
  { environment: env, onStop }: Pick<HomeContext, 'environment' | 'onStop'>,
  timeoutMs: number,
): Promise<Outcome> {
  return new Promise((resolve) => {
    const child = spawn(program, args, { cwd: home, env, stdio: ['ignore', 'pipe', 'ignore'], detached: true });
    const chunks: Buffer[] = [];
    let bytes = 0;
    let isOver = false;
    const kill = () => killGroup(child.pid);
    const end = (outcome: Outcome): void => {
      if (isOver) return;
      isOver = true;
      clearTimeout(timer);
      cancelStop?.();
      process.off('exit', kill);
      if (outcome.kind !== 'printed') kill();
      child.stdout?.destroy();
      resolve(outcome);
    };
    const printed = (): void => end({ kind: 'printed', output: Buffer.concat(chunks) });
    const late = `did not end within ${timeoutMs / 1000} s`;
    const timer = setTimeout(() => end({ kind: 'failed', how: late }), timeoutMs);
    const cancelStop = onStop?.(() => end({ kind: 'stopped' }));
    process.once('exit', kill);
    child.on('error', (cause) => end(unstarted(cause)));
    // There is no pipe if this process has run out of files.
    child.stdout?.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > PASSPHRASE_OUTPUT_BYTES_MAX) end({ kind: 'too-long' });
      else chunks.push(chunk);
    });
    child.on('exit', (code, signal) => {
      if (code !== 0)
        end({ kind: 'failed', how: code === null ? `was ended by ${signal}` : `ended with exit code ${code}` });
      else setTimeout(() => setImmediate(printed), DRAIN_MS).unref();
    });
    child.on('close', printed);
  });
}

/** Node reports some of these errors as an event, and throws the others. */
function unstarted(cause: unknown): Outcome {
  const code = errnoOf(cause) ?? '';
  return PASSING.includes(code) ? { kind: 'failed', how: `did not start (${code})` } : { kind: 'unstarted', cause };
}

function killGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    return; // All of them have ended, or belong to another user by now (sudo).
  }
}
