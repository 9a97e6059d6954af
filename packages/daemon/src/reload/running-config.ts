/** The configuration with which the process runs, and the steps that replace it with another one. */

import type { Logger } from '@quorumsign/base';
import type { SharedChain } from '@quorumsign/core';
import { type BadChains, type Config, checkChainFiles, openFilesWarnings } from '@quorumsign/home';
import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import type { ChainProblems } from '../chain-problems.js';
import type { DaemonContext } from '../context.js';
import type { CosignerConfig } from '../cosigner/config.js';
import { loadHome } from '../load-home.js';
import type { LookAhead } from '../readings/evidence.js';
import { noKeyYet } from '../status/cluster-view.js';
import { ReloadShares, type ReloadSharesOptions } from './reload-shares.js';
import { backupChanges, tlsChanges } from './reload-words.js';
import type { KeptChains } from './take-over.js';
import { takeOver } from './take-over.js';

export interface RunningConfigOptions extends ReloadSharesOptions {
  /** The configuration with which this process started. */
  readonly started: Config;
  readonly startedText: string;
  readonly loaded: CosignerConfig;
  /** Has the bad entries of the start, and gets those of each reload. */
  readonly problems: ChainProblems;
  readonly logger: Pick<Logger, 'info' | 'warn'>;
  /** Reads the files of the RPC endpoints. The result applies them, and returns the changes. */
  readonly prepareWatch: (config: Config) => Promise<(unchanged: readonly string[]) => readonly string[]>;
  /** Called before these chains are served. Fetches what others remember of them. */
  readonly recall: (chains: readonly SharedChain[]) => Promise<void>;
  /** Called before these chains are served. Reads what their RPC endpoints show. */
  readonly lookAhead: (config: Config, chains: readonly SharedChain[]) => Promise<LookAhead>;
  /** Gets each configuration that the cosigner has taken over. Returns further changes, in words. */
  readonly applied: (config: Config) => readonly string[];
}

export class RunningConfig {
  /** The quorumsign.yaml of the start, or of the last reload that was not refused. */
  text: string;
  readonly #options: RunningConfigOptions;
  readonly #context: DaemonContext;
  readonly #shares: ReloadShares;
  #applied: Config;
  #loaded: CosignerConfig;
  #knownBad: readonly string[];

  constructor(options: RunningConfigOptions, context: DaemonContext) {
    this.#options = options;
    this.#context = context;
    this.#shares = new ReloadShares(options, context);
    this.text = options.startedText;
    this.#applied = options.started;
    this.#loaded = options.loaded;
    this.#knownBad = options.problems.all.map(({ chainId }) => chainId);
  }

  /** Some chains wait for the end of a change of epoch, see `further-chains.ts`. */
  get isWaiting(): boolean {
    return this.#shares.isWaiting;
  }

  get certificate(): string {
    return this.#loaded.tls.certificatePem;
  }

  /** @param bad - gets the entries that cannot be used */
  async apply(listed: Config, bad: BadChains): Promise<{ changes: string[]; kept: KeptChains }> {
    const options = this.#options;
    const { home, cosigner, problems } = options;
    const serving = this.#loaded.chains.filter(({ chainId }) => !problems.isUnserved(chainId));
    await checkChainFiles(home, listed, this.#context.now(), bad);
    const next = await loadHome({ home, config: bad.without(listed), now: this.#context.now() });
    const applyWatch = await options.prepareWatch(bad.without(listed));
    const opened = await this.#shares.open(listed, serving, bad);
    await options.recall(opened.chains);
    const waiting =
      opened.keyless.length === 0 ? [] : cosigner.status().chains.filter(({ publicKey }) => publicKey === undefined);
    const keyless = [...waiting, ...opened.keyless].map(({ chainId }) => chainId);
    const look = await options.lookAhead(bad.without(listed), opened.chains);
    const { changes, kept, taken } = await takeOver(
      cosigner,
      next.cosigner,
      opened,
      { running: serving, keyless, bad, knownBad: this.#knownBad },
      look,
    ).finally(() => look.end());
    const keptIds = kept.kept.map(({ chainId }) => chainId);
    const chains = [
      ...bad.without(listed).chains,
      ...this.#applied.chains.filter(({ chainId }) => keptIds.includes(chainId)),
    ];
    const config = { ...listed, chains };
    const badIds = bad.all.map(({ chainId }) => chainId);
    const isGood = ({ chainId }: { readonly chainId: string }): boolean => !bad.has(chainId);
    const all = [
      ...(await this.#shares.keepSpares(opened, bad)),
      ...tlsChanges(this.#loaded.tls, next.tls),
      ...backupChanges(opened.encrypted, config),
      ...changes,
      ...opened.keyless.filter(isGood).map(({ chainId }) => noKeyYet(chainId)),
      ...applyWatch([...keptIds, ...badIds]),
      ...options.applied(config),
      ...opened.chains
        .filter(isGood)
        .flatMap(({ chainId }) => (isNextKeyId(chainId) ? `${chainOfKeyId(chainId)} has a next key` : [])),
      ...opened.further.filter(isGood).map(({ chainId, keyOf }) => `${chainId} has the key of ${keyOf}`),
    ];
    for (const warning of await openFilesWarnings(config)) options.logger.warn({}, warning);
    this.#applied = config;
    this.#loaded = taken;
    problems.set(bad.all, keptIds);
    if (kept.missing.length === 0) this.#knownBad = badIds;
    for (const { chainId, error } of bad.unlisted)
      options.logger.warn({ chainId, reason: error.message }, 'a key share without an entry cannot be read');
    all.push(...(await this.#shares.forgetDeleted([...chains.map(({ chainId }) => chainId), ...badIds])));
    return { changes: all, kept };
  }
}
