/**
 * Runs one cosigner in the foreground. It ends when it fails, or after SIGTERM or SIGINT.
 * After such a signal, it first hands over its leadership.
 */

import { rm } from 'node:fs/promises';
import type { ChainWatchEvents } from '@quorumsign/chain-watch';
import { type ConsoleStatus, createAdminServer, createHttpServer, createMetrics, noKeyYet } from '@quorumsign/console';
import type { Cosigner, FatalReason, KeyShareSet } from '@quorumsign/cosigner';
import type { Config } from '@quorumsign/home';
import {
  assertNotRetired,
  assertNotRootIn,
  copyFirstShares,
  copyMountedFiles,
  fileSystemWarnings,
  HomeError,
  homePaths,
  loadUsableConfig,
  openFilesWarnings,
  openHome,
  readSwitchRecords,
  safetyMarginWarning,
} from '@quorumsign/home';
import { systemClock } from '@quorumsign/runtime';
import { adminRoutes } from './admin/routes.js';
import { BackupWatch } from './backup/backup-watch.js';
import { refreshWaitsFor } from './backup/refresh-waits.js';
import { type BlockReport, readBlock } from './chain/block-question.js';
import { BlockTally } from './chain/block-tally.js';
import { endpointWarnings } from './chain/endpoint-warnings.js';
import { openChainWatch, readAddedChains } from './chain/open-watch.js';
import { Evidence } from './chain/testimony.js';
import { ChainProblems } from './chain-problems.js';
import { answerOther, askOthers, type Other, sharedFor } from './cluster/others.js';
import type { DaemonContext } from './context.js';
import { HealthWatch } from './health/health-watch.js';
import { SILENCE_LOOK_MS, SilenceWatch } from './health/silence-watch.js';
import { createObserver } from './history/observer.js';
import { openHistory } from './history/open-history.js';
import type { Height } from './history/questions.js';
import { createLogger } from './log/create-logger.js';
import { openNames } from './names.js';
import { openRaftTrace } from './raft-trace.js';
import { PartlyReloadedError } from './reload/reload-words.js';
import { createReloader } from './reload.js';
import { type OpenRotation, openRotation } from './rotation/open-rotation.js';

const READY_POLL_MS = 50;
/**
 * How often mounted files are looked at. Kubernetes itself takes up to a minute to bring new ones.
 */
const MOUNTED_POLL_MS = 5000;
/** This cosigner asks the others for their status at most once in this time. */
const OTHERS_MS = 900;
/** Only a timer keeps a process up that has nothing to do. */
const PAUSED_POLL_MS = 60_000;

export interface DaemonOptions {
  readonly home: string;
  /** Of the program. */
  readonly version: string;
  /** Undefined: the value from quorumsign.yaml. */
  readonly logLevel: string | undefined;
  readonly logFormat: string | undefined;
  readonly passphraseFile: string | undefined;
  /** Files of the home that are mounted elsewhere. */
  readonly from: string | undefined;
  /** Run no cosigner, and wait. */
  readonly paused: boolean;
  readonly raftTrace: string | undefined;
}

/** @returns the exit code. @throws HomeError, DaemonError, KeystoreError, PkiError, StoreError, FrostError */
export async function runCosigner(
  options: DaemonOptions,
  context: DaemonContext,
): Promise<0 | FatalReason['exitCode']> {
  context.requireTls13();
  const stopRequested = context.stopRequested();
  // Listen for SIGHUP from the first moment. Without a handler, this signal ends the process.
  let hangUp: (() => void) | undefined;
  let hungUp = false;
  const cancelHangup = context.onHangup(() => {
    hungUp = true;
    hangUp?.();
  });
  const { home, from, passphraseFile, version } = options;
  await assertNotRootIn(home);
  if (from !== undefined) await copyMountedFiles(from, home);
  const { config: listed, bad } = await loadUsableConfig(home);
  const { cluster, cosigner: name } = listed;
  const level = options.logLevel ?? listed.log.level;
  const logger = createLogger(
    { level, format: options.logFormat ?? listed.log.format, base: { cluster, cosigner: name } },
    context.stderr,
  );
  if (options.paused) {
    if (from !== undefined) await copyFirstShares(from, home);
    logger.warn('paused: no cosigner runs here, so commands that need it stopped can be used');
    const cancel = context.every(PAUSED_POLL_MS, () => {});
    const signal = await stopRequested;
    cancel();
    logger.info({ signal }, 'stopped');
    return 0;
  }
  await assertNotRetired(home);
  const switches = await readSwitchRecords(home);
  for (const warning of [...(await fileSystemWarnings(home)), ...(await openFilesWarnings(listed))])
    logger.warn(warning);
  // A signal that came a moment ago counts too.
  const opening = { ...context, onStop: (callback: () => void) => whenResolved(stopRequested, callback) };
  const opened = await openHome({ home, from, config: listed, bad, passphraseFile, logger }, opening).catch(
    unlessStopped,
  );
  if (opened === undefined) {
    logger.info({ signal: await stopRequested }, 'stopped');
    return 0;
  }
  const { frost, store, shares, admittedBy, ...loaded } = opened;
  const config = bad.without(listed);
  const problems = new ChainProblems(logger);
  problems.set(bad.all);
  for (const warning of [loaded.tls.expiryWarning, marginWarning(config, shares.shareSets.at(-1))]) {
    if (warning !== undefined) logger.warn(warning);
  }
  const metrics = createMetrics();
  const paths = homePaths(home);
  // A chain that is not served for now must not cost the history its room.
  const known = [...listed.chains, ...bad.all, ...(shares.shareSets.at(-1)?.chains ?? [])];
  const history = await openHistory(home, config, logger, context, known);
  history.add({ kind: 'process', what: 'started', text: version });
  const traceEnded = (reason: string) => logger.warn({ file: options.raftTrace, reason }, "Raft's trace ends here");
  const raftTrace = options.raftTrace === undefined ? undefined : openRaftTrace(options.raftTrace, traceEnded);
  const now = () => context.now();
  const health = new HealthWatch({ home, logger, context });
  const silence = new SilenceWatch(config.chains, { logger, clock: systemClock, now });
  await silence.recall(paths.history);
  const names = openNames(context, logger);
  const homeIdentity = () => shares.files.homeKey()?.identity;
  const backups = new BackupWatch(config, { home, frost, logger, context, homeIdentity });
  let lastAnswers: readonly Other[] = [];
  const signed = await history.signedAbove(store, shares.shareSets.at(-1));
  const cosigner = await context.createCosigner(loaded.cosigner, {
    logger,
    addressBook: names.addressBook,
    observer: createObserver(metrics, history, health, silence),
    answer: async (question): Promise<Uint8Array> =>
      watch.answer(question) ??
      rotation.heights.answer(question) ??
      answerOther(question, { status, history: paths.history, now, block }),
    raftTrace,
    store,
    shareSets: shares.shareSets,
    sharesAreChecked: true,
    shareFiles: shares.files,
    heldKeys: shares.heldKeys,
    signed,
    admittedBy,
    leftOut: (chainId, error) => {
      bad.add(chainId, error);
      problems.set(bad.all);
    },
    beforeNodes: (): Promise<void> => evidence.lookBeforeSigning(cosigner.status()),
    switchLookout: {
      tip: (chainId) => rotation.finder.tip(chainId),
      voting: (chainId, height) => rotation.finder.voting(chainId, height),
      look: (chainId, height) => rotation.finder.look(chainId, height),
    },
    refreshWaitsFor: () => refreshWaitsFor(status(), lastAnswers),
  });
  const listeners: Partial<ChainWatchEvents>[] = [];
  const watch = await openChainWatch(
    { home, config, cosigner, listeners, addressBook: names.addressBook, logger },
    context,
  );
  const evidence: Evidence = new Evidence(cosigner.sight, watch);
  listeners.push(evidence);
  let served: readonly { readonly chainId: string }[] = loaded.cosigner.chains;
  const chainIds = () => served.map(({ chainId }) => chainId).filter((chainId) => !problems.isUnserved(chainId));
  const rotation: OpenRotation = openRotation(
    { home, stored: switches, cosigner, shares: shares.files, watch, logger, history, chainIds },
    context,
  );
  const tally = new BlockTally(watch);
  listeners.push(tally);
  const block = (asked: Height): Promise<BlockReport> => readBlock(asked, { watch, status, clock: systemClock });
  const reloader = createReloader(
    {
      home,
      from,
      passphraseFile,
      cosigner,
      started: config,
      loaded: loaded.cosigner,
      shares: shares.files,
      isWaiting: shares.waiting.length > 0,
      frost,
      logger,
      problems,
      prepareWatch: watch.prepare,
      lookAhead: async (next, added) => evidence.lookAhead(await readAddedChains(home, next, added), watch.watchAhead),
      recall: async (chains) => {
        if (chains.length > 0)
          for (const [chainId, mark] of await history.signedAbove(store, { chains })) signed.set(chainId, mark);
      },
      applied: (next) => {
        served = next.chains;
        history.configure(next);
        return [...silence.configure(next.chains), ...backups.configure(next)];
      },
    },
    context,
  );
  const about = { cluster, cosigner: name, version };
  const status = (): ConsoleStatus => {
    const own = cosigner.status();
    const chains = tally.addTo(silence.chainsOf(own));
    const warnings = [
      ...problems.warnings,
      ...health.warningsBeside(own.chains),
      ...backups.warnings(own),
      ...rotation.heights.warnings,
      ...endpointWarnings(chains),
    ];
    const backup = backups.status(own);
    return { ...about, ...own, chains, warnings, backup, badChains: problems.all, recent: history.recent() };
  };
  const others = sharedFor(OTHERS_MS, now, async () => {
    const answers = await askOthers(cosigner, now);
    await silence.lookInTurns(status(), answers);
    lastAnswers = answers;
    return answers;
  });
  // This process holds the store's lock. So any socket here is left from a killed process, and
  // nobody listens on it.
  await rm(paths.adminSocket, { force: true });
  const http = await createHttpServer({ listen: config.http.listen, status, others, metrics });
  const waits = { watch, clock: systemClock, now };
  const admin = await createAdminServer({
    socketPath: paths.adminSocket,
    ...adminRoutes({
      name,
      home,
      cosigner,
      shares: shares.files,
      reloader,
      status,
      others,
      more: rotation.commands,
      ...waits,
    }),
  });
  watch.start();
  await cosigner.start();
  rotation.start();
  health.start({ status, chains: () => cosigner.status().chains, others, redisProblem: () => history.redisProblem() });
  backups.start({ status: () => cosigner.status(), epoch: () => cosigner.epochStatus().epoch });
  const cancelLooks = context.every(SILENCE_LOOK_MS, () => {
    others().catch((error: unknown) => logger.error({ reason: String(error) }, 'cannot see whether votes are signed'));
  });
  logger.info({ version, http: http.address, peer: config.peer.listen }, 'started');
  for (const chainId of shares.keyless) if (!bad.has(chainId)) logger.warn({ chainId }, noKeyYet(chainId));
  const cancelReady = whenReady(cosigner, context, () => logger.info({ leader: cosigner.status().leader }, 'ready'));
  const refused = (error: unknown) =>
    logger.error(
      { reason: error instanceof Error ? error.message : String(error) },
      error instanceof PartlyReloadedError ? 'reload refused for some chains' : 'reload refused; nothing was changed',
    );
  hangUp = () => void reloader.reload().catch(refused);
  if (hungUp) hangUp();
  let lastProblem = '';
  const lookAtMounted = () =>
    reloader.reloadMounted().then(
      () => {
        lastProblem = '';
      },
      (error: unknown) => {
        // The same problem may come at every look.
        if (String(error) !== lastProblem) refused(error);
        lastProblem = String(error);
      },
    );
  const cancelMounted = from === undefined ? () => {} : context.every(MOUNTED_POLL_MS, () => void lookAtMounted());
  const ended = await Promise.race([cosigner.fatal, stopRequested.then((signal) => ({ signal }))]);
  cancelReady();
  cancelHangup();
  cancelMounted();
  cancelLooks();
  health.stop();
  backups.stop();
  const watchStopped = Promise.all([watch.stop(), rotation.stop()]);
  if ('exitCode' in ended) {
    logger.fatal({ reason: ended.reason }, 'ended');
    // Nothing else is stopped in order, because the failed part must not act again. The caller ends
    // the process, which closes every connection.
    history.add({ kind: 'process', what: 'stopped', text: ended.reason });
    await Promise.all([http.stop(), admin.stop(), history.close(), watchStopped]);
    return ended.exitCode;
  }
  logger.info({ signal: ended.signal }, 'stopping');
  await cosigner.stop();
  names.close();
  history.add({ kind: 'process', what: 'stopped', text: ended.signal });
  await Promise.all([http.stop(), admin.stop(), history.close(), watchStopped]);
  await rm(paths.adminSocket, { force: true });
  logger.info('stopped');
  return 0;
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
  if (error instanceof HomeError && error.detail.code === 'PASSPHRASE_COMMAND' && error.detail.isStopped) return;
  throw error;
}

/** Calls `ready` once, when the cosigner can take requests. */
function whenReady(cosigner: Cosigner, context: DaemonContext, ready: () => void): () => void {
  const cancel = context.every(READY_POLL_MS, () => {
    if (!cosigner.status().ready) return;
    cancel();
    ready();
  });
  return cancel;
}

/** Of the latest epoch; a newcomer has none yet. */
function marginWarning(config: Config, latest: KeyShareSet | undefined): string | undefined {
  const { threshold, members } = latest ?? { threshold: config.threshold, members: config.cosigners };
  return safetyMarginWarning(threshold, members.length);
}
