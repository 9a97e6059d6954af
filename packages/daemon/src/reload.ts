/** Applies the current quorumsign.yaml to the running cosigner, after SIGHUP or `config reload`. */

import { noKeyYet } from '@quorumsign/console';
import type { Cosigner, CosignerConfig, SharedChain } from '@quorumsign/cosigner';
import type { Frost } from '@quorumsign/frost';
import {
  type BadChains,
  type Config,
  checkChainFiles,
  copyAddedShares,
  copyMountedFiles,
  type HomeShares,
  hasMountedShares,
  loadHome,
  loadUsableConfig,
  newSettingNotes,
  openFilesWarnings,
  sharesOnlyMounted,
  type UndoIfLocked,
} from '@quorumsign/home';
import type { Logger } from '@quorumsign/runtime';
import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import type { LookAhead } from './chain/testimony.js';
import type { ChainProblems } from './chain-problems.js';
import type { DaemonContext } from './context.js';
import { DaemonError } from './errors.js';
import { type KeptChains, type KeptChainsOptions, keptChains } from './reload/kept-chains.js';
import { ReloadShares } from './reload/reload-shares.js';
import { backupChanges, badEntriesError, tlsChanges } from './reload/reload-words.js';

/**
 * Settings of this process, which need a restart. For all other settings, the cosigner itself says
 * what needs a restart.
 */
export const FIXED = ['http', 'audit', 'log'] as const;

export interface Reloader {
  /**
   * @returns what changed, in words.
   * @throws PartlyReloadedError if entries of `chains` are bad; after any other error nothing was changed
   */
  reload(): Promise<readonly string[]>;
  /**
   * The same if mounted files of the home have changed, or if a chain still waits; else does
   * nothing.
   */
  reloadMounted(): Promise<void>;
}

export interface ReloaderOptions {
  readonly home: string;
  /** Files of the home that are mounted elsewhere; undefined: none. */
  readonly from: string | undefined;
  readonly passphraseFile: string | undefined;
  readonly cosigner: Cosigner;
  /** The configuration with which this process started. */
  readonly started: Config;
  readonly loaded: CosignerConfig;
  readonly frost: Frost;
  readonly shares: HomeShares;
  /** Some chains wait for the end of a change of epoch, see `further-chains.ts`. */
  readonly isWaiting: boolean;
  /** Has the bad entries of the start, and gets those of each reload. */
  readonly problems: ChainProblems;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Reads the files of the RPC endpoints. The result applies them, and returns the changes. */
  readonly prepareWatch?: (config: Config) => Promise<(unchanged: readonly string[]) => readonly string[]>;
  /** Called before these chains are served. Fetches what others remember of them. */
  readonly recall?: (chains: readonly SharedChain[]) => Promise<void>;
  /** Called before these chains are served. Reads what their RPC endpoints show. */
  readonly lookAhead?: (config: Config, chains: readonly SharedChain[]) => Promise<LookAhead>;
  /** Gets each configuration that the cosigner has taken over. Returns further changes, in words. */
  readonly applied?: (config: Config) => readonly string[];
}

export function createReloader(options: ReloaderOptions, context: DaemonContext): Reloader {
  const { home, from, cosigner, problems } = options;
  const shares = new ReloadShares(options, context);
  let { loaded, started: applied } = options;
  let knownBad = problems.all.map(({ chainId }) => chainId);
  let running: Promise<unknown> = Promise.resolve();
  /** What was last said of the mounted shares: the chains that only they have. */
  let reportedShares: string | undefined;
  const reload = async (): Promise<readonly string[]> => {
    if (from !== undefined) await copyMountedFiles(from, home);
    const { config, bad } = await loadUsableConfig(home);
    const fixed = FIXED.filter((key) => JSON.stringify(config[key]) !== JSON.stringify(options.started[key]));
    if (fixed.length > 0) {
      const changed = fixed.map((key) => `${key} changed`).join('; ');
      throw new DaemonError({
        code: 'REFUSED',
        problem: `${changed}: restart this cosigner to apply it; nothing was changed`,
      });
    }
    const members = (of: Config) => JSON.stringify([of.threshold, of.cosigners.map(({ name, id }) => [name, id])]);
    if (members(config) !== members(options.started))
      throw new DaemonError({
        code: 'REFUSED',
        problem:
          'cosigners or threshold changed: that is a change of epoch, see quorumsign members change; nothing was changed',
      });
    const restored = await options.shares.restoreKeys();
    for (const warning of restored) options.logger.warn({}, warning);
    const undo = from === undefined ? undefined : await copyAdded(from, config, bad);
    const { changes, kept } = await apply(config, bad).catch(async (error: unknown) => {
      await undo?.(error);
      throw error;
    });
    for (const { chainId, error } of bad.all) await undo?.(error, chainId);
    if (changes.length > 0 || bad.all.length === 0) options.logger.info({ changes }, 'configuration reloaded');
    if (bad.all.length > 0) throw badEntriesError(bad.all, kept, changes);
    return [...restored, ...changes];
  };
  const apply = async (listed: Config, bad: BadChains): Promise<{ changes: string[]; kept: KeptChains }> => {
    const serving = loaded.chains.filter(({ chainId }) => !problems.isUnserved(chainId));
    await checkChainFiles(home, listed, context.now(), bad);
    const next = await loadHome({ home, config: bad.without(listed), now: context.now() });
    const applyWatch = await options.prepareWatch?.(bad.without(listed));
    const opened = await shares.open(listed, serving, bad);
    await options.recall?.(opened.chains);
    const waiting =
      opened.keyless.length === 0 ? [] : cosigner.status().chains.filter(({ publicKey }) => publicKey === undefined);
    const keyless = [...waiting, ...opened.keyless].map(({ chainId }) => chainId);
    const look = await options.lookAhead?.(bad.without(listed), opened.chains);
    const { changes, kept, taken } = await takeOver(
      next.cosigner,
      opened,
      { running: serving, keyless, bad, knownBad },
      look,
    ).finally(() => look?.end());
    const keptIds = kept.kept.map(({ chainId }) => chainId);
    const chains = [
      ...bad.without(listed).chains,
      ...applied.chains.filter(({ chainId }) => keptIds.includes(chainId)),
    ];
    const config = { ...listed, chains };
    const badIds = bad.all.map(({ chainId }) => chainId);
    const isGood = ({ chainId }: { readonly chainId: string }): boolean => !bad.has(chainId);
    const all = [
      ...(await shares.keepSpares(opened, bad)),
      ...tlsChanges(loaded.tls, next.tls),
      ...backupChanges(opened.encrypted, config),
      ...changes,
      ...opened.keyless.filter(isGood).map(({ chainId }) => noKeyYet(chainId)),
      ...(applyWatch?.([...keptIds, ...badIds]) ?? []),
      ...(options.applied?.(config) ?? []),
      ...newSettingNotes(config, applied),
      ...opened.chains
        .filter(isGood)
        .flatMap(({ chainId }) => (isNextKeyId(chainId) ? `${chainOfKeyId(chainId)} has a next key` : [])),
      ...opened.further.filter(isGood).map(({ chainId, keyOf }) => `${chainId} has the key of ${keyOf}`),
    ];
    for (const warning of await openFilesWarnings(config)) options.logger.warn({}, warning);
    applied = config;
    loaded = taken;
    problems.set(bad.all, keptIds);
    if (kept.missing.length === 0) knownBad = badIds;
    for (const { chainId, error } of bad.unlisted)
      options.logger.warn({ chainId, reason: error.message }, 'a key share without an entry cannot be read');
    all.push(...(await shares.forgetDeleted([...chains.map(({ chainId }) => chainId), ...badIds])));
    return { changes: all, kept };
  };
  /** Tries again without each chain that the cosigner refuses. A refused try has changed nothing. */
  const takeOver = async (
    next: CosignerConfig,
    added: { readonly epoch: string | undefined; readonly chains: readonly SharedChain[] },
    options: Omit<KeptChainsOptions, 'wanted'>,
    look: LookAhead | undefined,
  ): Promise<{ changes: string[]; kept: KeptChains; taken: CosignerConfig }> => {
    if (added.epoch !== undefined && cosigner.epochStatus().epoch.name !== added.epoch) {
      const problem =
        'A new epoch began while the key shares were read, so nothing was changed. Run quorumsign config reload again';
      throw new DaemonError({ code: 'REFUSED', problem });
    }
    const { bad } = options;
    const kept = keptChains({ ...options, wanted: next.chains });
    const taken = {
      ...next,
      chains: [...bad.without(next).chains, ...kept.kept],
      unserved: bad.all.map(({ chainId }) => chainId),
    };
    const blamed: string[] = [];
    try {
      const good = added.chains.filter(({ chainId }) => !bad.has(chainId));
      const reloading = cosigner.reload(taken, good, (chainId) => blamed.push(chainId));
      // The core has the new chains at once. No `await` may come between, or a request could be first.
      look?.show();
      return { changes: await reloading, kept, taken };
    } catch (error) {
      const [chainId] = blamed;
      if (chainId === undefined || kept.kept.some((each) => each.chainId === chainId)) throw error;
      bad.add(chainId, error);
      return await takeOver(next, added, options, look);
    }
  };
  // One reload after the other. Two at once would start the same node twice.
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const next = running.then(work);
    running = next.catch(() => undefined);
    return next;
  };
  return {
    reload: () => inTurn(reload),
    reloadMounted: () =>
      inTurn(async () => {
        if (from === undefined) return;
        if ((await copyMountedFiles(from, home)) || shares.isWaiting) await reload();
        await tellShares(from);
      }),
  };

  async function copyAdded(mounted: string, config: Config, bad: BadChains): Promise<UndoIfLocked | undefined> {
    const { epoch } = cosigner.epochStatus();
    return epoch.number > 0 ? await copyAddedShares({ from: mounted, home, config }, epoch, bad) : undefined;
  }

  async function tellShares(mounted: string): Promise<void> {
    if (!(await hasMountedShares(mounted))) return;
    const only = (await sharesOnlyMounted(mounted, home)).join(', ');
    if (only === reportedShares) return;
    reportedShares = only;
    const name = options.started.cosigner;
    options.logger.warn(
      {},
      only === ''
        ? `${mounted}/shares is not needed any more, and enough of such shares are the key: back it up, and delete the Secret ${name}-shares`
        : `keep the Secret ${name}-shares: it has key shares of ${only}, and this home does not. Add the chain to the configuration. If the epoch has changed since those shares were made, use quorumsign keys rescue --from`,
    );
  }
}
