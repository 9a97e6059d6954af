/** Starts the services of a cosigner's process. `lifecycle.ts` says when each kind stops. */

import { rm } from 'node:fs/promises';
import { systemClock } from '@quorumsign/base';
import { homePaths } from '@quorumsign/home';
import { createAdminServer } from '../admin/admin-server.js';
import { adminRoutes } from '../admin/routes.js';
import { SILENCE_LOOK_MS } from '../health/silence-watch.js';
import { VALIDATOR_LOOK_MS } from '../health/validator-watch.js';
import { type Hangups, reloadOnHangup, reloadOnMountedChange } from '../reload/triggers.js';
import { noKeyYet } from '../status/cluster-view.js';
import { createHttpServer } from '../status/http-server.js';
import type { Stop } from './lifecycle.js';
import type { Parts } from './open-parts.js';

const READY_POLL_MS = 50;
const RECALL_MS = 1000;

export async function startServices(parts: Parts, hangups: Hangups): Promise<void> {
  const { lifecycle, config, metrics, cosigner, watch, rotation, validators, health, backups, notify } = parts;
  const { status, others } = parts.reports;

  // An address that is in use must end the start before anything is signed.
  const http = await createHttpServer({ listen: config.http.listen, status, others, metrics });
  lifecycle.adopt('report', () => http.stop());
  lifecycle.adopt('report', await serveAdmin(parts));

  // A cosigner looks at the chains before it serves a node.
  lifecycle.adopt('chain-reader', () => watch.stop());
  watch.start();
  lifecycle.adopt('cosigner', () => cosigner.stop());
  await cosigner.start();
  lifecycle.adopt('trigger', recallLate(parts));

  // These read the cosigner's status, or ask its peers.
  lifecycle.adopt('chain-reader', () => rotation.stop());
  rotation.start();
  const lookAtValidators = (): void => void validators.look(cosigner.status().chains);
  lifecycle.adopt('trigger', parts.context.every(VALIDATOR_LOOK_MS, lookAtValidators));
  lifecycle.adopt('trigger', () => health.stop());
  health.start(status);
  lifecycle.adopt('trigger', () => backups.stop());
  backups.start({ status: () => cosigner.status(), epoch: () => cosigner.epochStatus().epoch });
  lifecycle.adopt('trigger', () => notify.stop());
  notify.start();
  lifecycle.adopt('trigger', lookForSilence(parts));

  // Scripts wait for the log lines "started" and "ready".
  lifecycle.adopt('trigger', logStart(parts, http.address));

  // A reload reconfigures the services above. A SIGHUP that came earlier takes effect here.
  lifecycle.adopt('trigger', reloadOnHangup(hangups, parts));
  lifecycle.adopt('trigger', reloadOnMountedChange(parts.options.from, parts));
}

async function serveAdmin(parts: Parts): Promise<Stop> {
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
function recallLate({ context, config, recall, cosigner }: Parts): Stop {
  if (config.audit.redis === null) return () => {};
  const ask = async (): Promise<void> => {
    if (await recall.askAgain()) cosigner.recall();
  };
  return context.every(RECALL_MS, () => void ask());
}

function lookForSilence({ context, reports, logger }: Parts): Stop {
  const failed = (error: unknown): void =>
    logger.error({ reason: String(error) }, 'cannot see whether votes are signed');
  return context.every(SILENCE_LOOK_MS, () => void reports.others().catch(failed));
}

/** Logs "started" now, and "ready" when the cosigner can take requests. */
function logStart({ options, context, logger, config, opened, bad, cosigner }: Parts, http: string): Stop {
  logger.info({ version: options.version, http, peer: config.peer.listen }, 'started');
  for (const chainId of opened.shares.keyless) if (!bad.has(chainId)) logger.warn({ chainId }, noKeyYet(chainId));
  const cancel = context.every(READY_POLL_MS, () => {
    if (!cosigner.isReady()) return;
    cancel();
    logger.info({ leader: cosigner.status().leader }, 'ready');
  });
  return cancel;
}
