/**
 * Opens everything that a cosigner needs. The quick checks come first: certificates, the store with
 * its lock, and ports. The shares come last, because opening encrypted ones takes seconds of CPU
 * time. A service manager may repeat a failing start again and again.
 */

import { Problem, usageError } from '@quorumsign/base';
import {
  assertKnownRecords,
  changeThatRemoved,
  type Epoch,
  type EpochChange,
  foldRecords,
  keysPassedOn,
} from '@quorumsign/core';
import { type Frost, loadFrost } from '@quorumsign/frost';
import {
  assertNotLeftBehind,
  assertNotRetired,
  type BadChains,
  beginMountedHome,
  type Config,
  checkCertificates,
  checkChainFiles,
  checkPorts,
  checkSocketPath,
  copyAddedShares,
  findPassphrase,
  findUnrecovered,
  finishReplacing,
  forChain,
  type HomeContext,
  homePaths,
  keptText,
  type LoadedShares,
  loadShares,
  migrateHome,
  needsPassphrase,
  passphraseCommandOf,
  readAdmission,
  removedFromCluster,
  restoredText,
  staleFileWarnings,
  type UndoIfLocked,
  waitingText,
} from '@quorumsign/home';
import {
  addressOf,
  finishKeyRemovals,
  listAllShares,
  removeSpentShares,
  shareSetFolder,
} from '@quorumsign/home/keystore';
import { type DurableLog, openStore } from '@quorumsign/home/store';
import type { TlsIdentity } from '@quorumsign/net/pki';
import type { MarkRecord } from '@quorumsign/sign-state';
import type { CosignerConfig } from './cosigner/config.js';
import { loadHome } from './load-home.js';

export interface OpenHomeOptions {
  readonly home: string;
  /** Files of the home that are mounted elsewhere; undefined: none. */
  readonly from: string | undefined;
  readonly config: Config;
  /** Takes the chains that cannot be served. Without it, each of their problems is an error. */
  readonly bad?: BadChains | undefined;
  readonly passphraseFile: string | undefined;
  readonly logger: { info(message: string): void; warn(message: string): void };
}

export interface OpenHome {
  readonly cosigner: CosignerConfig;
  readonly tls: TlsIdentity;
  readonly frost: Frost;
  readonly shares: LoadedShares;
  /** The change of epoch that has admitted this cosigner, if it is still a newcomer. */
  readonly admittedBy: EpochChange | undefined;
  /** The store. Its lock is held until the store is closed. */
  readonly store: DurableLog;
}

/**
 * @throws Problem, Problem `key`, `certificate`, `store`, FrostError; Problem `link`, `socket`,
 *   Problem `node` if a port is in use
 */
export async function openHome(options: OpenHomeOptions, context: HomeContext): Promise<OpenHome> {
  const { home, from, config, logger, bad } = options;
  const good = (of: Config): Config => bad?.without(of) ?? of;
  const { cluster, cosigner } = config;
  checkSocketPath(home);
  await checkCertificates({ home, config: { ...config, chains: [] }, now: context.now() });
  await checkChainFiles(home, config, context.now(), bad);
  const undo = from === undefined ? undefined : await beginMountedHome({ from, home, config }, context.now());
  const store = await openStore(homePaths(home).store, { cluster, cosigner }, { check: assertKnownRecords });
  let undoAdded: UndoIfLocked | undefined;
  try {
    // The key may have been exported while this command waited for the store.
    await assertNotRetired(home);
    await finishReplacing(homePaths(home).shares);
    for (const stale of await finishKeyRemovals(homePaths(home).shares)) logger.warn(restoredText(stale));
    for (const warning of await staleFileWarnings(homePaths(home).shares)) logger.warn(warning);
    const { epoch, changes, marks } = foldRecords(store.recovered.records);
    if (epoch.number === 0 && changes.left > 0) {
      // The process may have ended before it had destroyed them.
      const passedOn = keysPassedOn(changeThatRemoved(store.recovered.records)).map(addressOf);
      const kept = (await removeSpentShares(homePaths(home).shares, passedOn)).map(keptText);
      throw removedFromCluster(cosigner, changes.left, kept);
    }
    if (from !== undefined && epoch.number > 0) undoAdded = await copyAddedShares({ from, home, config }, epoch, bad);
    await checkPorts(good(config), bad);
    const passphrase = await passphraseOf(options, epoch, context);
    const frost = await loadFrost();
    const unrecovered = await findUnrecovered(homePaths(home).shares, epoch);
    const isRecovered = ({ chainId, keyOf = chainId }: Config['chains'][number]) =>
      !unrecovered.includes(chainId) && !unrecovered.includes(keyOf);
    const signedFor = { ...config, chains: config.chains.filter(isRecovered) };
    for (const { chainId } of config.chains.filter((chain) => !isRecovered(chain)))
      logger.warn(`${chainId} was not recovered, and is not signed for. Take it out of quorumsign.yaml`);
    const loaded = await loadHome({ home, config: good(signedFor), now: context.now() });
    const shares = await loadShares({
      home,
      config: good(signedFor),
      // A first start that fails is undone, so that the operator can mount other shares.
      bad: undo === undefined ? bad : undefined,
      passphrase,
      frost,
      epoch,
      changes,
      workFactor: context.shareWorkFactor,
    });
    const folder = shareSetFolder(homePaths(home).shares, epoch);
    for (const chainId of shares.keyless)
      await forChain(bad, chainId, () => assertKeyless(chainId, marks, cosigner, folder));
    for (const { chainId, error } of bad?.all ?? []) await undoAdded?.(error, chainId);
    if (passphrase === undefined && shares.keyless.length > 0) await assertClear(options, context);
    const admittedBy = epoch.number === 0 ? await readAdmission(home) : undefined;
    await migrateHome({ directory: homePaths(home).shares, passphrase, shares, logger });
    for (const set of shares.shareSets)
      for (const warning of await shares.files.keepSpares(set.epoch, set.chains)) logger.warn(warning);
    const { waiting } = shares;
    if (waiting.length > 0) logger.warn(waitingText(waiting));
    for (const warning of shares.warnings) logger.warn(warning);
    const chains = loaded.cosigner.chains.filter(({ chainId }) => !waiting.includes(chainId) && !bad?.has(chainId));
    const listed = [...config.chains, ...(bad?.all ?? [])].map(({ chainId }) => chainId);
    const unserved = listed.filter((id) => !chains.some(({ chainId }) => chainId === id));
    return { ...loaded, cosigner: { ...loaded.cosigner, chains, unserved }, frost, shares, admittedBy, store };
  } catch (error) {
    await undoAdded?.(error).catch(() => undefined);
    await store.close();
    // A wrong share or passphrase can then be replaced by the right one.
    await undo?.();
    throw error;
  }
}

/** A chain that was signed for has a key, whatever is left of its files. @throws Problem `HOME` */
async function assertKeyless(
  chainId: string,
  marks: readonly MarkRecord[],
  cosigner: string,
  folder: string,
): Promise<void> {
  if (!marks.some((mark) => mark.chainId === chainId)) return;
  await assertNotLeftBehind(folder, chainId);
  const problem = `${cosigner} has signed for ${chainId}, and its share is gone; copy it into shares/ from the backup of this home. No other key is made`;
  throw new Problem('HOME', problem);
}

/**
 * The next share would be written in the clear, because this home has no key to encrypt it with.
 *
 * @throws Problem `HOME` if the operator gives a passphrase all the same
 */
async function assertClear({ home, config, passphraseFile }: OpenHomeOptions, context: HomeContext): Promise<void> {
  if ((await listAllShares(homePaths(home).shares)).length > 0) return;
  const given = await findPassphrase({ ...context, promptSecret: undefined }, { passphraseFile, isNew: false });
  if (given === undefined && config.keys.passphraseCommand === undefined) return;
  const problem =
    'shares/home.key is missing, with which new shares are encrypted; copy shares/ of this home again, as cluster create made it. Without a passphrase, new shares are stored in the clear';
  throw new Problem('HOME', problem);
}

/** @returns undefined if no share is encrypted */
async function passphraseOf(
  { home, config, passphraseFile, logger, bad }: OpenHomeOptions,
  epoch: Epoch,
  context: HomeContext,
): Promise<string | undefined> {
  if (!(await needsPassphrase(home, bad?.without(config) ?? config, epoch, bad))) return undefined;
  const command = passphraseCommandOf(home, config);
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (passphrase === undefined)
    throw usageError(
      'the shares are encrypted: give --passphrase-file FILE or systemd\'s credential "passphrase", set keys.passphraseCommand, or run this at a terminal',
    );
  // scrypt takes seconds, and longer on a busy machine. Without a message, the program would seem
  // to hang.
  logger.info('opening the shares with the passphrase: this takes some seconds');
  return passphrase;
}
