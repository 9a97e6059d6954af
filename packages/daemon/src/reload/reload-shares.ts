/** The key shares of a reload: it opens those that are new, and forgets those that are gone for good. */

import { Problem, refused } from '@quorumsign/base';
import type { SharedChain } from '@quorumsign/core';
import type { Frost } from '@quorumsign/frost';
import {
  type BadChains,
  type Config,
  checkBackupKeys,
  checkChainName,
  checkRoom,
  findFurtherChains,
  findPassphrase,
  forChain,
  type HomeShares,
  homePaths,
  identifierIn,
  loadAddedChain,
  passphraseCommandOf,
  splitByKey,
  waitingText,
} from '@quorumsign/home';
import {
  type FurtherChain,
  findShare,
  listShares,
  shareSetFolder,
  sharesWithPassphrase,
} from '@quorumsign/home/keystore';
import { chainOfKeyId, nextKeyId } from '@quorumsign/sign-state';
import type { DaemonContext } from '../context.js';
import type { Cosigner } from '../cosigner/cosigner-interface.js';

/** Time for another cosigner to become leader, before this one is busy with a passphrase. */
const HAND_OVER_MS_MAX = 1000;
const POLL_MS = 20;

/** Chains, or next keys. */
type Named = readonly { readonly chainId: string }[];

export interface ReloadSharesOptions {
  readonly home: string;
  readonly passphraseFile: string | undefined;
  readonly cosigner: Cosigner;
  readonly frost: Frost;
  readonly shares: HomeShares;
  readonly isWaiting: boolean;
}

export interface OpenedShares {
  readonly chains: readonly SharedChain[];
  /** The name of the epoch in which they were read; undefined if there were none to read. */
  readonly epoch: string | undefined;
  /** New chains whose cosigners have not made a key yet. */
  readonly keyless: Named;
  readonly further: readonly FurtherChain[];
  /** How many shares were encrypted to other backup keys. */
  readonly encrypted: number;
}

export class ReloadShares {
  readonly #options: ReloadSharesOptions;
  readonly #context: DaemonContext;
  #isWaiting: boolean;

  constructor(options: ReloadSharesOptions, context: DaemonContext) {
    this.#options = options;
    this.#context = context;
    this.#isWaiting = options.isWaiting;
  }

  /** Some chains wait for the end of a change of epoch, see `further-chains.ts`. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** @param serving - the chains whose shares are open already */
  async open(listed: Config, serving: Named, bad: BadChains): Promise<OpenedShares> {
    const { home, shares } = this.#options;
    if (
      listed.chains.some(({ chainId }) => !isAmong(serving, chainId)) &&
      this.#options.cosigner.epochStatus().epoch.number > 0
    )
      await checkRoom(this.#folder(), bad.without(listed), bad, serving);
    const further = await this.#findFurther(bad.without(listed), bad);
    const config = bad.without(listed);
    const fresh = config.chains.filter(({ chainId }) => !isAmong(serving, chainId) || isAmong(further, chainId));
    const { keyed, keyless } =
      fresh.length === 0 ? { keyed: [], keyless: [] } : await splitByKey(this.#folder(), { chains: fresh });
    const added = [...keyed, ...(await this.#findNextKeys(config))];
    await checkBackupKeys(homePaths(home).shares, config);
    const passphrase = await this.#passphraseFor(config, added, further, bad);
    // First, because an added share is then open to the key of the home, and needs no second scrypt.
    const encrypted = await shares.setBackupKeys(config.keys.backup, passphrase, bad);
    const epoch = added.length + further.length > 0 ? this.#options.cosigner.epochStatus().epoch.name : undefined;
    const chains = await this.#load(config, { added, further }, passphrase, bad);
    return { chains, epoch, keyless, further, encrypted };
  }

  /** Protects the shares that the cosigner has taken over from old files. @returns warnings */
  async keepSpares(opened: OpenedShares, bad: BadChains): Promise<string[]> {
    const { cosigner, shares } = this.#options;
    const taken = opened.chains.filter(({ chainId }) => !bad.has(chainId));
    return taken.length === 0 ? [] : await shares.keepSpares(cosigner.epochStatus().epoch, taken);
  }

  /**
   * Forgets the key of each chain that has neither an entry nor a share file, as a restart would.
   * Otherwise the next refresh would write its share again.
   *
   * @returns what changed, in words
   */
  async forgetDeleted(listed: readonly string[]): Promise<string[]> {
    const { cosigner } = this.#options;
    const { epoch, sharedChainIds = [] } = cosigner.epochStatus();
    const unlisted = [...new Set(sharedChainIds.map(chainOfKeyId))].filter((chainId) => !listed.includes(chainId));
    if (unlisted.length === 0) return [];
    const onDisk = (await listShares(this.#folder())).map(({ chainId }) => chainOfKeyId(chainId));
    // The files of an epoch that has just ended are gone too.
    if (cosigner.epochStatus().epoch.name !== epoch.name) return [];
    return unlisted
      .filter((chainId) => !onDisk.includes(chainId))
      .map((chainId) =>
        cosigner.forgetChain(chainId)
          ? `the key share of ${chainId} is forgotten, because its files are gone`
          : `the key share of ${chainId} is kept, because a change of the members or shares is not over. Remove its files again after it. If every cosigner has withdrawn from it, restart this one instead`,
      );
  }

  #folder(): string {
    return shareSetFolder(homePaths(this.#options.home).shares, this.#options.cosigner.epochStatus().epoch);
  }

  /** Next keys whose shares an operator has put into the home. */
  async #findNextKeys({ chains }: Config): Promise<Named> {
    const { cosigner } = this.#options;
    const { epoch, sharedChainIds } = cosigner.epochStatus();
    if (epoch.number === 0 || sharedChainIds === undefined) return [];
    const wanted = chains.map(({ chainId }) => nextKeyId(chainId)).filter((id) => !sharedChainIds.includes(id));
    return (await listShares(this.#folder())).filter(({ chainId }) => wanted.includes(chainId));
  }

  /** Chains that get their shares now. Those that must wait are bad for so long. */
  async #findFurther(config: Config, bad: BadChains): Promise<FurtherChain[]> {
    this.#isWaiting = false;
    if (config.chains.every(({ keyOf }) => keyOf === undefined)) return [];
    const { epoch, change } = this.#options.cosigner.epochStatus();
    if (epoch.number === 0) return [];
    const found = await findFurtherChains(this.#folder(), config, bad);
    this.#isWaiting = found.length > 0 && change?.isSettled === false && change.epoch > epoch.number;
    if (!this.#isWaiting) return found;
    for (const { chainId } of found) bad.add(chainId, refused(waitingText([chainId])));
    return [];
  }

  async #load(
    config: Config,
    { added, further }: { readonly added: Named; readonly further: readonly FurtherChain[] },
    passphrase: string | undefined,
    bad: BadChains,
  ): Promise<SharedChain[]> {
    if (added.length === 0) return [];
    const { home, cosigner, frost, shares } = this.#options;
    const { epoch, members, threshold } = cosigner.epochStatus();
    for (const each of further) {
      const options = { epoch, identifier: identifierIn({ members }, config), passphrase, frost };
      if (!bad.has(each.chainId)) await forChain(bad, each.chainId, () => shares.writeFurther([each], options));
    }
    const unlocking = { home, config, passphrase, frost, homeKey: shares.homeKey() };
    const chains: SharedChain[] = [];
    for (const { chainId } of added) {
      if (bad.has(chainId)) continue;
      const chain = await forChain(bad, chainId, () =>
        loadAddedChain(unlocking, { epoch, members, threshold }, chainId),
      );
      if (chain !== undefined) chains.push(chain);
    }
    return chains;
  }

  /** @returns undefined if no share needs it */
  async #passphraseFor(
    config: Config,
    added: Named,
    further: readonly FurtherChain[],
    bad: BadChains,
  ): Promise<string | undefined> {
    const { home, passphraseFile, cosigner } = this.#options;
    // The key of the home, which this process has, opens all others.
    const found = await sharesWithPassphrase(homePaths(home).shares, (chainId, error) => bad.add(chainId, error));
    const locked = found.map(({ file }) => file);
    const waiting: string[] = [];
    for (const { chainId } of added) {
      const opened = further.find((each) => each.chainId === chainId)?.keyOf ?? chainId;
      if (isAmong(further, opened)) continue;
      await forChain(bad, chainId, async () => {
        await checkChainName(this.#folder(), opened);
        if (locked.includes((await findShare(this.#folder(), opened)).file)) waiting.push(chainId);
      });
    }
    const isForBackup = config.keys.backup.length > 0 && locked.length > 0;
    if (!isForBackup && waiting.length === 0) return undefined;
    // A reload has no terminal to ask at.
    const sources = { passphraseFile, command: passphraseCommandOf(home, config), isNew: false };
    const passphrase = await findPassphrase({ ...this.#context, promptSecret: undefined }, sources);
    if (passphrase === undefined) {
      const problem = 'a new share is encrypted: start this cosigner with --passphrase-file FILE or a credential';
      const error = new Problem('USAGE', problem);
      if (waiting.length === 0) throw error;
      for (const chainId of waiting) bad.add(chainId, error);
      return undefined;
    }
    // Opening a share keeps this process busy for a second or two. Another cosigner should lead in
    // that time.
    if (cosigner.status().role === 'leader' && cosigner.transferLeadership() === undefined) await this.#handedOver();
    return passphrase;
  }

  #handedOver(): Promise<void> {
    return new Promise((resolve) => {
      let looks = 0;
      const cancel = this.#context.every(POLL_MS, () => {
        looks++;
        if (this.#options.cosigner.status().role === 'leader' && looks * POLL_MS < HAND_OVER_MS_MAX) return;
        cancel();
        resolve();
      });
    });
  }
}

function isAmong(chains: Named, chainId: string): boolean {
  return chains.some((each) => each.chainId === chainId);
}
