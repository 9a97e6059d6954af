/** A relay from its start to its stop: the files, the reloads and the watchdog. */

import { unwatchFile, watchFile } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isProblem, type Logger, messageOf, systemClock } from '@quorumsign/base';
import { loadConfig, loadFiles, type RelayFiles, storeLoaded } from './files.js';
import { Relay, type RelayDeps } from './relay.js';
import { startWatchdog } from './watchdog.js';

/** The path is polled, because editors and Kubernetes replace the file or a link above it. */
const WATCH_MS = 1000;
/** Longer than a block of most chains, and shorter than the 10 s after which Docker kills. */
const STOP_MS_MAX = 8000;
const STOP_LOOK_MS = 5;

export interface RunDeps extends Omit<RelayDeps, 'clock'> {
  /** The default kills this whole process when it is frozen. */
  readonly startWatchdog?: typeof startWatchdog;
  stopRequested(): Promise<unknown>;
  /** @returns a function that ends the calls */
  onHangup(callback: () => void): () => void;
}

/** Resolves when the relay has stopped. @throws Problem `relay` if it cannot start */
export async function runRelay(files: RelayFiles, deps: RunDeps): Promise<void> {
  const { logger, version } = deps;
  const stopRequested = deps.stopRequested();
  const started = start(files, deps);
  // Reloads take turns, and the first waits for the start. A failed start is thrown below.
  let turn: Promise<Relay | undefined> = started.catch(() => undefined);
  const reloadSoon = (): void => {
    turn = turn.then((relay) => relay && reload(relay, files, deps));
  };
  const ignoreHangup = deps.onHangup(reloadSoon);
  watchFile(files.config, { interval: WATCH_MS }, reloadSoon);
  try {
    const relay = await started;
    const stopWatchdog = (deps.startWatchdog ?? startWatchdog)(logger);
    logger.info({ id: relay.status().id, version }, 'the relay has started');
    await stopRequested;
    logger.info({}, 'stopping after the next commit');
    const endMs = systemClock.nowMs() + STOP_MS_MAX;
    while (!relay.isBetweenBlocks && systemClock.nowMs() < endMs) await sleep(STOP_LOOK_MS);
    stopWatchdog();
  } finally {
    ignoreHangup();
    unwatchFile(files.config, reloadSoon);
    (await turn)?.stop();
  }
}

async function start(files: RelayFiles, { logger, version }: RunDeps): Promise<Relay> {
  const { config, text, ...identity } = await loadFiles(files);
  const relay = new Relay(identity, { clock: systemClock, logger, version });
  await relay.apply(config);
  await recordLoaded(files, text, logger);
  return relay;
}

async function reload(relay: Relay, files: RelayFiles, { logger }: RunDeps): Promise<Relay> {
  try {
    const { config, text } = await loadConfig(files.config);
    await relay.apply(config);
    await recordLoaded(files, text, logger);
    relay.configError = null;
    logger.info({ cosigners: config.cosigners.map(({ name }) => name), chains: config.chains.length }, 'reloaded');
  } catch (error) {
    if (!isProblem(error, 'relay', 'LISTEN_FAILED')) throw error;
    relay.configError = error.message;
    logger.error({ reason: error.message }, 'not reloaded: the old settings stay');
  }
  return relay;
}

async function recordLoaded({ loaded }: RelayFiles, text: string, logger: Logger): Promise<void> {
  if (loaded === undefined) return;
  await storeLoaded(loaded, text).catch((error: unknown) =>
    logger.warn({ reason: messageOf(error) }, 'cannot record the settings in effect: cluster apply goes by relay.yaml'),
  );
}
