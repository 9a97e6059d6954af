/** Applies the current quorumsign.yaml to the running cosigner, after SIGHUP or `config reload`. */

import { refused } from '@quorumsign/base';
import {
  type BadChains,
  type Config,
  copyAddedShares,
  copyMountedFiles,
  findMountedShares,
  hasMountedShares,
  loadUsableConfig,
  oneAtATime,
  sharesOnlyMounted,
  type UndoIfLocked,
} from '@quorumsign/home';
import type { DaemonContext } from '../context.js';
import { badEntriesError } from './reload-words.js';
import { RunningConfig, type RunningConfigOptions } from './running-config.js';

export interface Reloader {
  /**
   * @returns what changed, in words.
   * @throws Problem if entries of `chains` are bad; after any other error nothing was changed
   */
  reload(): Promise<readonly string[]>;
  /**
   * The same if mounted files of the home have changed, or if a chain still waits; else does
   * nothing.
   */
  reloadMounted(): Promise<void>;
  /** The texts of the files that are in effect. */
  loaded(): { readonly config: string; readonly certificate: string };
}

export interface ReloaderOptions extends RunningConfigOptions {
  /** Files of the home that are mounted elsewhere; undefined: none. */
  readonly from: string | undefined;
}

export function createReloader(options: ReloaderOptions, context: DaemonContext): Reloader {
  const { home, from } = options;
  const running = new RunningConfig(options, context);
  let lastShares: readonly string[] = [];
  let lastAdvice: string | undefined;
  // One reload after the other. Two at once would start the same node twice.
  const inTurn = oneAtATime();
  return {
    loaded: () => ({ config: running.text, certificate: running.certificate }),
    reload: () => inTurn(() => reload(running, options)),
    reloadMounted: () =>
      inTurn(async () => {
        if (from === undefined) return;
        // Kubernetes brings a Secret and the configuration in any order.
        const shares = [...(await findMountedShares(from)).keys()];
        const hasNewShare = shares.some((name) => !lastShares.includes(name));
        lastShares = shares;
        if ((await copyMountedFiles(from, home)) || hasNewShare || running.isWaiting) await reload(running, options);
        if (!(await hasMountedShares(from))) return;
        const advice = await mountedSharesAdvice(from, options);
        if (advice !== lastAdvice) options.logger.warn({}, advice);
        lastAdvice = advice;
      }),
  };
}

async function reload(running: RunningConfig, options: ReloaderOptions): Promise<readonly string[]> {
  const { home, from } = options;
  if (from !== undefined) await copyMountedFiles(from, home);
  const { config, bad, text } = await loadUsableConfig(home);
  assertReloadable(config, options.started);
  const restored = await options.shares.restoreKeys();
  for (const warning of restored) options.logger.warn({}, warning);
  const undo = await copyAdded(options, config, bad);
  const { changes, kept } = await running.apply(config, bad).catch(async (error: unknown) => {
    await undo?.(error);
    throw error;
  });
  for (const { chainId, error } of bad.all) await undo?.(error, chainId);
  if (changes.length > 0 || bad.all.length === 0) options.logger.info({ changes }, 'configuration reloaded');
  if (bad.all.length > 0) throw badEntriesError(bad.all, kept, changes);
  running.text = text;
  return [...restored, ...changes];
}

async function copyAdded(
  { home, from, cosigner }: ReloaderOptions,
  config: Config,
  bad: BadChains,
): Promise<UndoIfLocked | undefined> {
  if (from === undefined) return undefined;
  const { epoch } = cosigner.epochStatus();
  return epoch.number > 0 ? await copyAddedShares({ from, home, config }, epoch, bad) : undefined;
}

async function mountedSharesAdvice(mounted: string, { home, started }: ReloaderOptions): Promise<string> {
  const only = (await sharesOnlyMounted(mounted, home)).join(', ');
  const name = started.cosigner;
  return only === ''
    ? `the key shares in ${mounted} are not needed any more, and enough of such shares are the key: back them up, and delete the Secret ${name}-shares`
    : `keep the Secret ${name}-shares: it has key shares of ${only}, and this home does not. Add the chain to the configuration. If the epoch has changed since those shares were made, use quorumsign keys rescue --from`;
}

/**
 * Settings of this process, which need a restart. For all other settings, the cosigner itself says
 * what needs a restart.
 */
export const FIXED = ['http', 'audit', 'log'] as const;

/** @throws Problem `REFUSED` */
export function assertReloadable(config: Config, started: Config): void {
  const fixed = FIXED.filter((key) => JSON.stringify(config[key]) !== JSON.stringify(started[key]));
  if (fixed.length > 0) {
    const changed = fixed.map((key) => `${key} changed`).join('; ');
    throw refused(`${changed}: restart this cosigner to apply it; nothing was changed`);
  }
  const members = (of: Config) => JSON.stringify([of.threshold, of.cosigners.map(({ name, id }) => [name, id])]);
  if (members(config) !== members(started))
    throw refused(
      'cosigners or threshold changed: that is a change of epoch, see quorumsign members change; nothing was changed',
    );
}
