/**
 * Starts `quorumsign relay` without the rest of the program. Every other command line goes on to
 * `bin.ts`, and so does a mistyped one, which gets the usual message there.
 */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { setFlagsFromString } from 'node:v8';
import { createLogger, logOutput, withoutBlocking } from '@quorumsign/daemon/log';
import type { RelayFiles } from '@quorumsign/relay';
import { EXIT_FAILED, EXIT_OK, EXIT_USAGE, type ExitCode } from './exit-code.js';
import { VERSION } from './version.js';

/** The next relay must not wait while nobody reads the log of this one. */
const LAST_LOG_MS_MAX = 200;

interface Start {
  readonly given: Partial<RelayFiles>;
  readonly home: string;
  readonly level: string;
  readonly format: string;
}

const start = readCommandLine();
if (start === undefined) await import('./bin.js');
else process.exit(await run(start));

function readCommandLine(): Start | undefined {
  const text = { type: 'string' } as const;
  const options = { home: text, config: text, identity: text, 'log-level': text, 'log-format': text };
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true });
    const {
      home = process.env.QUORUMSIGN_HOME,
      'log-level': level = process.env.QUORUMSIGN_LOG_LEVEL ?? 'info',
      'log-format': format = process.env.QUORUMSIGN_LOG_FORMAT ?? 'json',
    } = values;
    const isKnown = ['debug', 'info', 'warn', 'error'].includes(level) && ['json', 'text'].includes(format);
    if (positionals.join(' ') !== 'relay' || home === '' || !isKnown) return undefined;
    const needsHome = values.config === undefined || values.identity === undefined;
    return { given: values, home: home ?? (needsHome ? join(homedir(), '.quorumsign') : ''), level, format };
  } catch {
    return undefined; // An unknown flag, or a user without a home directory.
  }
}

async function run({ given, home, level, format }: Start): Promise<ExitCode> {
  // A relay makes little garbage. The young heap would still grow to a cosigner's 16 MiB.
  setFlagsFromString('--semi-space-growth-factor=1');
  const { RelayError, relayFiles, runRelay } = await import('@quorumsign/relay');
  // A reader of the log that has gone must not end the relay.
  process.stderr.on('error', () => {});
  const log = logOutput(() => withoutBlocking(process.stderr));
  try {
    await runRelay(
      relayFiles(given, () => home),
      {
        version: VERSION,
        logger: createLogger({ level, format, base: {} }, log),
        stopRequested: () =>
          new Promise((resolve) => {
            // A second signal finds no handler, and ends the process at once.
            process.once('SIGTERM', resolve).once('SIGINT', resolve);
          }),
        onHangup: (callback) => {
          process.on('SIGHUP', callback);
          return () => process.off('SIGHUP', callback);
        },
      },
    );
    return EXIT_OK;
  } catch (error) {
    if (!(error instanceof RelayError)) throw error;
    log.write(`quorumsign: ${error.message}\n`);
    return error.code === 'LISTEN_FAILED' ? EXIT_FAILED : EXIT_USAGE;
  } finally {
    await Promise.race([log.drained(), sleep(LAST_LOG_MS_MAX)]);
  }
}
