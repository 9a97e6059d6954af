/**
 * Builds the parts of a cosigner's process from its open home. Each is built from those before it,
 * and none is started here. The lifecycle adopts at once whatever must be closed again.
 */

import { type Logger, systemClock } from '@quorumsign/base';
import {
  type BadChains,
  type Config,
  fileSystemFault,
  homePaths,
  openNames,
  type SwitchRecord,
  safetyMarginWarning,
} from '@quorumsign/home';
import type { AddressBook } from '@quorumsign/net/dial';
import { Acts } from '../acts/acts.js';
import { BackupWatch } from '../backup/backup-watch.js';
import { ChainProblems } from '../chain-problems.js';
import type { ChainWatchEvents } from '../chain-watch/chain-watch.js';
import { OpenWatch, readAddedChains } from '../chain-watch/open-watch.js';
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';
import { BlockTally } from '../health/block-tally.js';
import { HealthWatch } from '../health/health-watch.js';
import { RequestWatch } from '../health/request-watch.js';
import { SilenceWatch } from '../health/silence-watch.js';
import { ValidatorWatch } from '../health/validator-watch.js';
import { createObserver } from '../history/observer.js';
import { openHistory } from '../history/open-history.js';
import { Recall } from '../history/recall.js';
import { NotifyWatch } from '../notify/notify-watch.js';
import type { openHome } from '../open-home.js';
import type { DaemonOptions } from '../options.js';
import { openRaftTrace } from '../raft-trace.js';
import { Evidence } from '../readings/evidence.js';
import { createReloader, type Reloader } from '../reload/reloader.js';
import { openRotation } from '../rotation/open-rotation.js';
import { createMetrics, type Metrics } from '../status/metrics.js';
import { createReports, type Reporting, type Reports } from '../status/reports.js';
import { CosignerHooks } from './cosigner-hooks.js';
import type { Lifecycle } from './lifecycle.js';

/** What the process has when its home is open. */
export interface Startup {
  readonly options: DaemonOptions;
  readonly context: DaemonContext;
  readonly logger: Logger;
  readonly lifecycle: Lifecycle;
  /** With the chains that have proved to be bad. */
  readonly listed: Config;
  readonly configText: string;
  readonly bad: BadChains;
  readonly switches: readonly SwitchRecord[];
  readonly opened: Awaited<ReturnType<typeof openHome>>;
  /** Why the process stops, for the last line of the history. */
  stopReason(): string;
}

/** The parts that need no cosigner. */
interface BaseParts extends Startup, Omit<Reporting, 'cosigner' | 'rotation' | 'tally' | 'validators'> {
  /** Without the bad chains. */
  readonly config: Config;
  readonly metrics: Metrics;
  readonly addressBook: AddressBook;
  readonly recall: Recall;
}

export interface Parts extends BaseParts, Reporting {
  readonly acts: Acts;
  readonly watch: OpenWatch;
  readonly evidence: Evidence;
  readonly reloader: Reloader;
  readonly reports: Reports;
}

export async function openParts(startup: Startup): Promise<Parts> {
  const base = await openBase(startup);
  const { context, logger, opened, config, problems, history, addressBook } = base;
  const { home, version } = base.options;
  const hooks = new CosignerHooks();
  const cosigner = await openCosigner(base, hooks);

  const listeners: Partial<ChainWatchEvents>[] = [];
  const watch = await OpenWatch.open(config, { home, cosigner, listeners, addressBook, logger, context });
  const evidence = new Evidence(cosigner.readings, watch);
  const tally = new BlockTally(watch);
  listeners.push(evidence, tally, base.requests);
  const validators = new ValidatorWatch(watch, systemClock, logger);

  let served: readonly { readonly chainId: string }[] = opened.cosigner.chains;
  const chainIds = (): string[] => served.map(({ chainId }) => chainId).filter((id) => !problems.isUnserved(id));
  const rotation = openRotation(
    { home, stored: base.switches, cosigner, shares: opened.shares.files, watch, logger, history, chainIds },
    context,
  );
  const acts = new Acts({ ...base, cosigner, name: config.cosigner, directory: homePaths(home).acts });
  const parts = { ...base, acts, cosigner, watch, evidence, tally, validators, rotation };
  const reloader = reloaderOf(parts, (next) => {
    served = next.chains;
    base.requests.configure(next.chains);
    history.configure(next);
    base.health.configure(next);
    return [...base.silence.configure(next.chains), ...base.backups.configure(next), ...base.notify.configure(next)];
  });
  const reports = createReports({ cluster: config.cluster, cosigner: config.cosigner, version }, parts);
  hooks.connect({ ...parts, reports, historyDirectory: homePaths(home).history });
  return { ...parts, reloader, reports };
}

async function openBase(startup: Startup): Promise<BaseParts> {
  const { context, logger, lifecycle, listed, bad } = startup;
  const { home, version } = startup.options;
  const { frost, store, shares, tls } = startup.opened;
  lifecycle.adopt('resource', () => store.close());
  const config = bad.without(listed);
  const problems = new ChainProblems(logger);
  problems.set(bad.all);
  // A newcomer has no share set yet.
  const latest = shares.shareSets.at(-1);
  const { threshold, members } = latest ?? { threshold: config.threshold, members: config.cosigners };
  for (const warning of [tls.expiryWarning, safetyMarginWarning(threshold, members.length)])
    if (warning !== undefined) logger.warn({}, warning);

  // A chain that is not served for now must not cost the history its room.
  const known = [...listed.chains, ...bad.all, ...(latest?.chains ?? [])];
  const history = await openHistory(home, config, logger, context, known);
  history.add({ kind: 'process', what: 'started', text: version });
  lifecycle.adopt('report', () => {
    history.add({ kind: 'process', what: 'stopped', text: startup.stopReason() });
    return history.close();
  });

  const now = (): Date => context.now();
  const silence = new SilenceWatch(config.chains, { logger, clock: systemClock, now });
  await silence.recall(homePaths(home).history);
  const names = openNames(context, logger);
  lifecycle.adopt('resource', () => names.close());
  const homeIdentity = (): string | undefined => shares.files.homeKey()?.identity;
  const recall = new Recall((chains) => history.signedAbove(store, { chains }), logger);
  await recall.ask(latest?.chains ?? []);
  return {
    ...startup,
    config,
    problems,
    history,
    silence,
    requests: new RequestWatch(config.chains, systemClock),
    now,
    metrics: createMetrics(),
    addressBook: names.addressBook,
    health: new HealthWatch(config, { home, logger, context }),
    backups: new BackupWatch(config, { home, frost, logger, context, homeIdentity }),
    notify: new NotifyWatch(config, { home, logger, now, clock: systemClock, addressBook: names.addressBook }),
    recall,
  };
}

async function openCosigner(base: BaseParts, hooks: CosignerHooks): Promise<Cosigner> {
  const { logger, bad, problems, addressBook, recall } = base;
  const { store, shares, admittedBy } = base.opened;
  const file = base.options.raftTrace;
  const traceEnded = (reason: string): void => logger.warn({ file, reason }, "Raft's trace ends here");
  const trace = file === undefined ? undefined : openRaftTrace(file, traceEnded);
  base.lifecycle.adopt('resource', () => trace?.close());
  const fault = await fileSystemFault(base.options.home);
  return await base.context.createCosigner(base.opened.cosigner, {
    ...hooks.deps,
    logger,
    addressBook,
    observer: createObserver(base.metrics, base.history, base.health, base.silence, base.requests),
    raftTrace: trace?.write,
    store,
    shareSets: shares.shareSets,
    shareFiles: shares.files,
    heldKeys: shares.heldKeys,
    noNewKey: fault && `${fault}. Move that home to a local disk first`,
    signed: recall.signed,
    admittedBy,
    leftOut: (chainId, error) => {
      bad.add(chainId, error);
      problems.set(bad.all);
    },
  });
}

function reloaderOf(parts: Omit<Parts, 'reloader' | 'reports'>, applied: (config: Config) => string[]): Reloader {
  const { cosigner, logger, problems, watch, evidence, recall } = parts;
  const { home, from, passphraseFile } = parts.options;
  const { frost, shares, cosigner: loaded } = parts.opened;
  return createReloader(
    {
      home,
      from,
      passphraseFile,
      cosigner,
      started: parts.config,
      startedText: parts.configText,
      loaded,
      shares: shares.files,
      isWaiting: shares.waiting.length > 0,
      frost,
      logger,
      problems,
      prepareWatch: (next) => watch.prepare(next),
      lookAhead: async (next, added) =>
        evidence.lookAhead(await readAddedChains(home, next, added), (chains) => watch.watchAhead(chains)),
      recall: async (chains) => {
        if (chains.length > 0) await recall.ask(chains);
      },
      applied,
    },
    parts.context,
  );
}
