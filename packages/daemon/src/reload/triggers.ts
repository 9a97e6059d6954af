/** The reloads that no command waits for: after SIGHUP, and when mounted files change. Refusals go to the log. */

import type { Logger } from '@quorumsign/base';
import { isProblem, messageOf } from '@quorumsign/base';
import type { DaemonContext } from '../context.js';
import type { Reloader } from './reloader.js';

/** How often mounted files are looked at. Kubernetes itself takes up to a minute to bring new ones. */
const MOUNTED_POLL_MS = 5000;

interface TriggerDeps {
  readonly reloader: Reloader;
  readonly logger: Logger;
  readonly context: Pick<DaemonContext, 'every'>;
}

/** Keeps a SIGHUP that comes during the start, until the process can reload. */
export class Hangups {
  #isPending = false;
  #handle: (() => void) | undefined;

  received(): void {
    this.#isPending = this.#handle === undefined;
    this.#handle?.();
  }

  handleWith(handle: (() => void) | undefined): void {
    this.#handle = handle;
    if (this.#isPending) this.received();
  }
}

/** @returns the function that ends it */
export function reloadOnHangup(hangups: Hangups, { reloader, logger }: TriggerDeps): () => void {
  hangups.handleWith(() => void reloader.reload().catch((error: unknown) => logRefusal(logger, error)));
  return () => hangups.handleWith(undefined);
}

/** @returns the function that ends it */
export function reloadOnMountedChange(
  from: string | undefined,
  { reloader, logger, context }: TriggerDeps,
): () => void {
  if (from === undefined) return () => {};
  let lastProblem = '';
  const look = async (): Promise<void> => {
    try {
      await reloader.reloadMounted();
      lastProblem = '';
    } catch (error) {
      // The same problem may come at every look.
      if (String(error) !== lastProblem) logRefusal(logger, error);
      lastProblem = String(error);
    }
  };
  return context.every(MOUNTED_POLL_MS, () => void look());
}

function logRefusal(logger: Logger, error: unknown): void {
  logger.error(
    { reason: messageOf(error) },
    isProblem(error, 'REFUSED') && error.facts.changes?.length
      ? 'reload refused for some chains'
      : 'reload refused; nothing was changed',
  );
}
