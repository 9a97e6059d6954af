/** The services of a cosigner's process. `order.ts` says when each starts and stops. */

import { rm } from 'node:fs/promises';
import { systemClock } from '@quorumsign/base';
import { homePaths } from '@quorumsign/home';
import type { RunningServer } from '@quorumsign/net/http';
import { createAdminServer } from '../admin/admin-server.js';
import { adminRoutes } from '../admin/routes.js';
import { SILENCE_LOOK_MS } from '../health/silence-watch.js';
import { VALIDATOR_LOOK_MS } from '../health/validator-watch.js';
import { type Hangups, reloadOnHangup, reloadOnMountedChange } from '../reload/triggers.js';
import { noKeyYet } from '../status/cluster-view.js';
import { createHttpServer } from '../status/http-server.js';
import { type Service, serviceOf } from './lifecycle.js';
import type { Parts } from './open-parts.js';

const READY_POLL_MS = 50;
const RECALL_MS = 1000;

export function listServices(parts: Parts, hangups: Hangups): Service[] {
  const { config, metrics, cosigner, watch, rotation, health, backups } = parts;
  const { status, others } = parts.reports;
  let http: RunningServer | undefined;
  return [
    {
      name: 'http',
      start: async () => {
        http = await createHttpServer({ listen: config.http.listen, status, others, metrics });
      },
      stop: () => http?.stop(),
    },
    serviceOf('admin', () => serveAdmin(parts)),
    { name: 'chain-watch', start: () => watch.start(), stop: () => watch.stop() },
    { name: 'cosigner', start: () => cosigner.start(), stop: () => cosigner.stop() },
    serviceOf('recall', () => recallLate(parts)),
    { name: 'rotation', start: () => rotation.start(), stop: () => rotation.stop() },
    { name: 'health', start: () => health.start(status), stop: () => health.stop() },
    {
      name: 'backups',
      start: () => backups.start({ status: () => cosigner.status(), epoch: () => cosigner.epochStatus().epoch }),
      stop: () => backups.stop(),
    },
    serviceOf('validators', () =>
      parts.context.every(VALIDATOR_LOOK_MS, () => void parts.validators.look(cosigner.status().chains)),
    ),
    { name: 'notify', start: () => parts.notify.start(), stop: () => parts.notify.stop() },
    serviceOf('silence', () => lookForSilence(parts)),
    serviceOf('start-log', () => logStart(parts, http?.address)),
    serviceOf('reload-on-hangup', () => reloadOnHangup(hangups, parts)),
    serviceOf('reload-mounted', () => reloadOnMountedChange(parts.options.from, parts)),
  ];
}

async function serveAdmin(parts: Parts): Promise<Service['stop']> {
  const { cosigner, reloader, watch, now } = parts;
  const { status, others } = parts.reports;
  const { home } = parts.options;
  const socketPath = homePaths(home).adminSocket;
  // This process holds the store's lock. So any socket here is left from a killed process, and
  // nobody listens on it.
  await rm(socketPath, { force: true });
  const routes = adminRoutes({
    name: parts.config.cosigner,
    home,
    cosigner,
    shares: parts.opened.shares.files,
    reloader,
    status,
    others,
    rotation: parts.rotation.commands,
    testReceivers: () => parts.notify.test(),
    recordAct: (body) => parts.acts.record(body),
    watch,
    clock: systemClock,
    now,
  });
  const server = await createAdminServer({ socketPath, status, routes });
  return async () => {
    await server.stop();
    await rm(socketPath, { force: true });
  };
}

/** Redis may come up after the cosigners, whose disks were set back. */
function recallLate({ context, config, recall, cosigner }: Parts): Service['stop'] {
  if (config.audit.redis === null) return () => {};
  const ask = async (): Promise<void> => {
    if (await recall.askAgain()) cosigner.recall();
  };
  return context.every(RECALL_MS, () => void ask());
}

function lookForSilence({ context, reports, logger }: Parts): Service['stop'] {
  const failed = (error: unknown): void =>
    logger.error({ reason: String(error) }, 'cannot see whether votes are signed');
  return context.every(SILENCE_LOOK_MS, () => void reports.others().catch(failed));
}

/** Logs "started" now, and "ready" when the cosigner can take requests. */
function logStart(
  { options, context, logger, config, opened, bad, cosigner }: Parts,
  http: string | undefined,
): Service['stop'] {
  logger.info({ version: options.version, http, peer: config.peer.listen }, 'started');
  for (const chainId of opened.shares.keyless) if (!bad.has(chainId)) logger.warn({ chainId }, noKeyYet(chainId));
  const cancel = context.every(READY_POLL_MS, () => {
    if (!cosigner.isReady()) return;
    cancel();
    logger.info({ leader: cosigner.status().leader }, 'ready');
  });
  return cancel;
}
