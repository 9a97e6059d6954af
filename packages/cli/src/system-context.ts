/**
 * The {@link CommandContext} of the real system. This is the only file of the product that reads
 * the environment.
 */

import { homedir } from 'node:os';
import { EXIT_FAILED, EXIT_UNREACHABLE, type ExitCode, usageError } from '@quorumsign/base';
import { logOutput, withoutBlocking } from '@quorumsign/daemon';
import type { CommandContext } from './context.js';
import { assertUnexposed } from './exposure.js';
import { collectLessOftenWhenBusy, keepHeapSmall } from './heap.js';
import { outputOf } from './output.js';
import { promptSecret } from './prompt-secret.js';

/** A cosigner or a relay that has stopped must not hold its nodes while nobody reads its log. */
const LAST_LOG_MS_MAX = 200;

export interface SystemContext extends CommandContext {
  /** Ends the process when its output has left. */
  exit(code: ExitCode): Promise<void>;
}

/** Called once, by `bin.ts`. */
export function systemContext(): SystemContext {
  const [stdout, stderr] = [outputOf(process.stdout), outputOf(process.stderr)];
  let isService = false;
  const log = logOutput(() => {
    isService = true;
    return withoutBlocking(process.stderr);
  }, process.env.JOURNAL_STREAM);
  return {
    exit: async (code) => {
      if (isService) setTimeout(() => process.exit(code), LAST_LOG_MS_MAX);
      const failure = await stdout.drained();
      if (failure !== undefined && code === 0)
        stderr.write(`quorumsign: cannot write the output: ${failure.message}\n`);
      await Promise.all([stderr.drained(), log.drained()]);
      process.exit(failure === undefined ? code : code || EXIT_FAILED);
    },
    keepExitCode: (code) =>
      process.on('exit', () => {
        process.exitCode = code;
      }),
    environment: process.env,
    userDirectory: userDirectory(),
    stdout,
    stderr,
    log,
    now: () => new Date(),
    givenMs: Math.floor(performance.timeOrigin),
    randomBytes: (length) => process.getBuiltinModule('node:crypto').randomBytes(length),
    promptSecret: process.stdin.isTTY ? (question) => promptSecret(question, process.stdin, process.stderr) : undefined,
    prompt: process.stdin.isTTY ? promptLine : undefined,
    every: (intervalMs, callback) => {
      const timer = setInterval(callback, intervalMs);
      return () => clearInterval(timer);
    },
    stopRequested: () => Promise.race([stopRequested(), stdout.closed.then(() => 'SIGPIPE')]),
    onStop: (callback) => {
      process.on('SIGTERM', callback).on('SIGINT', callback);
      return () => process.off('SIGTERM', callback).off('SIGINT', callback);
    },
    onHangup: (callback) => {
      process.on('SIGHUP', callback);
      return () => process.off('SIGHUP', callback);
    },
    caller: () => ({ input: process.stdin, cancel: () => process.exit(EXIT_UNREACHABLE) }),
    createCosigner: async (config, deps) => {
      collectLessOftenWhenBusy(config.chains.length);
      return (await import('@quorumsign/daemon/cosigner')).createCosigner(config, deps);
    },
    keepHeapSmall,
    assertUnexposed: () => {
      // This module is missing if Node was built without its debugger.
      const debuggerUrl = process.getBuiltinModule('node:inspector')?.url();
      assertUnexposed({ execArgv: process.execArgv, environment: process.env, debuggerUrl });
    },
    requireTls13: () => {
      process.getBuiltinModule('node:tls').DEFAULT_MIN_VERSION = 'TLSv1.3';
    },
    shareWorkFactor: undefined,
  };
}

/**
 * In containers, a user id often has no passwd entry. Then there is no home directory unless HOME
 * is set, and Node throws.
 */
function userDirectory(): string | undefined {
  try {
    return homedir() || undefined;
  } catch {
    return undefined;
  }
}

async function promptLine(question: string): Promise<string> {
  const { createInterface } = await import('node:readline/promises');
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return (await lines.question(question)).trim();
  } catch {
    throw usageError('cancelled at the prompt'); // Ctrl-C or Ctrl-D.
  } finally {
    lines.close();
  }
}

function stopRequested(): Promise<string> {
  return new Promise((resolve) => {
    let asked = false;
    for (const signal of ['SIGTERM', 'SIGINT'] as const) {
      process.on(signal, () => {
        if (asked) process.exit(EXIT_FAILED); // An operator who asks twice does not want to wait.
        asked = true;
        resolve(signal);
      });
    }
  });
}
