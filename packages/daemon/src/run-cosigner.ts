/**
 * Runs one cosigner in the foreground. It ends when it fails, or after SIGTERM or SIGINT.
 * After such a signal, it first hands over its leadership.
 */

import { isProblem } from '@quorumsign/base';
import {
  assertNotRetired,
  assertNotRootIn,
  closeToOthers,
  copyFirstShares,
  copyMountedFiles,
  loadUsableConfig,
  openFilesWarnings,
  readSwitchRecords,
} from '@quorumsign/home';
import type { DaemonContext } from './context.js';
import type { FatalReason } from './cosigner/errors.js';
import { createLogger } from './log/create-logger.js';
import { openHome } from './open-home.js';
import type { DaemonOptions } from './options.js';
import { Hangups } from './reload/triggers.js';
import { LEFT_AFTER_FATAL, Lifecycle } from './services/lifecycle.js';
import { openParts, type Startup } from './services/open-parts.js';
import { startServices } from './services/start-services.js';

/** Only a timer keeps a process up that has nothing to do. */
const PAUSED_POLL_MS = 60_000;

type Prepared = Omit<Startup, 'lifecycle' | 'stopReason'> & { readonly logger: ReturnType<typeof createLogger> };

/** @returns the exit code. @throws Problem, Problem `key`, `certificate`, `store`, FrostError */
export async function runCosigner(
  options: DaemonOptions,
  context: DaemonContext,
): Promise<0 | FatalReason['exitCode']> {
  context.requireTls13();
  const stopRequested = context.stopRequested();
  // Listen for SIGHUP from the first moment to the last. Without a handler, it ends the process.
  const hangups = new Hangups();
  const cancelHangup = context.onHangup(() => hangups.received());
  try {
    const prepared = await prepare(options, context, stopRequested);
    return prepared === undefined ? 0 : await serve(prepared, hangups, stopRequested);
  } finally {
    cancelHangup();
  }
}

/** Opens the home. @returns undefined if the process was asked to stop before it was open */
async function prepare(
  options: DaemonOptions,
  context: DaemonContext,
  stopRequested: Promise<string>,
): Promise<Prepared | undefined> {
  const { home, from, passphraseFile } = options;
  await assertNotRootIn(home);
  if (from !== undefined) await copyMountedFiles(from, home);
  const { config: listed, bad, text: configText } = await loadUsableConfig(home);
  const { cluster, cosigner: name } = listed;
  const level = options.logLevel ?? listed.log.level;
  const logger = createLogger(
    { level, format: options.logFormat ?? listed.log.format, base: { cluster, cosigner: name } },
    context.log ?? context.stderr,
  );
  for (const warning of await closeToOthers(home)) logger.warn(warning);
  if (options.paused) {
    if (from !== undefined) await copyFirstShares(from, home);
    logger.warn('paused: no cosigner runs here, so commands that need it stopped can be used');
    const cancel = context.every(PAUSED_POLL_MS, () => {});
    const signal = await stopRequested;
    cancel();
    logger.info({ signal }, 'stopped');
    return undefined;
  }
  await assertNotRetired(home);
  const switches = await readSwitchRecords(home);
  for (const warning of await openFilesWarnings(listed)) logger.warn(warning);
  // A signal that came a moment ago counts too.
  const opening = { ...context, onStop: (callback: () => void) => whenResolved(stopRequested, callback) };
  const opened = await openHome({ home, from, config: listed, bad, passphraseFile, logger }, opening).catch(
    unlessStopped,
  );
  if (opened === undefined) {
    logger.info({ signal: await stopRequested }, 'stopped');
    return undefined;
  }
  return { options, context, logger, listed, configText, bad, switches, opened };
}

async function serve(
  prepared: Prepared,
  hangups: Hangups,
  stopRequested: Promise<string>,
): Promise<0 | FatalReason['exitCode']> {
  const { logger, context } = prepared;
  const lifecycle = new Lifecycle();
  let stopReason = 'the start failed';
  let safetyStop: FatalReason | undefined;
  const note = (reason: FatalReason): FatalReason => {
    safetyStop = reason;
    context.keepExitCode?.(reason.exitCode);
    return reason;
  };
  try {
    const { fatal } = await lifecycle.start(async () => {
      const parts = await openParts({ ...prepared, lifecycle, stopReason: () => stopReason });
      const fatal = parts.cosigner.fatal.then(note);
      await startServices(parts, hangups);
      return { fatal };
    });
    const ended = await Promise.race([fatal, stopRequested.then((signal) => ({ signal }))]);
    stopReason = 'signal' in ended ? ended.signal : ended.reason;
    if ('signal' in ended) logger.info({ signal: ended.signal }, 'stopping');
    await lifecycle.stop('signal' in ended ? [] : LEFT_AFTER_FATAL);
  } catch (error) {
    // What has stopped the cosigner also breaks its shutdown. With that error's code, it would be started again.
    if (safetyStop === undefined) throw error;
    logger.warn({ reason: String(error) }, 'a further failure');
  }
  if (safetyStop === undefined) logger.info('stopped');
  else logger.fatal({ reason: safetyStop.reason }, 'ended');
  return safetyStop?.exitCode ?? 0;
}

/** Calls `callback` then, unless the returned function was called. */
function whenResolved(promise: Promise<unknown>, callback: () => void): () => void {
  let isCancelled = false;
  void promise.then(() => isCancelled || callback());
  return () => {
    isCancelled = true;
  };
}

/** A stop while the secret store is asked is no failure. */
function unlessStopped(error: unknown): undefined {
  if (isProblem(error, 'PASSPHRASE_COMMAND') && error.facts.isStopped) return;
  throw error;
}
