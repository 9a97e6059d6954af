/**
 * Reads the key shares of a home: one set for each epoch of which there are files. Their points are
 * checked, and each share against the public part.
 *
 * A share is read whether or not quorumsign.yaml lists its chain, so that a change of epoch passes
 * its key on. Only listed chains are signed for.
 */

import { isProblem, Problem } from '@quorumsign/base';
import {
  type Epoch,
  type EpochChange,
  type EpochMember,
  FIRST_EPOCH,
  type GeneratedKey,
  type KeyShareSet,
  keysPassedOn,
  type RestoredStore,
  type SharedChain,
} from '@quorumsign/core';
import { type Frost, FrostError } from '@quorumsign/frost';
import { type BadChain, type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { heldShareFolder, listHeldShares } from '../keystore/held-shares.js';
import { type HomeKey, hasHomeKey } from '../keystore/home-key.js';
import { findShare, listShares, readShare } from '../keystore/share-files.js';
import {
  type EpochDescription,
  listEpochs,
  removeUnfinishedShareSets,
  shareSetFolder,
} from '../keystore/share-sets.js';
import { chainsThatWait, findFurtherChains } from './further-chains.js';
import { checkBackupKeys, createHomeShares, type HomeShares } from './home-shares.js';
import { findLeftBehind, leftBehindText } from './keys-aside.js';
import { checkChainName, checkImported, checkRoom, readFittingPart, splitByKey } from './listed-chains.js';

export interface LoadSharesOptions {
  readonly home: string;
  readonly config: Config;
  /** Undefined: the shares are in the clear. */
  readonly passphrase: string | undefined;
  readonly frost: Frost;
  /** The epoch of this home's store. */
  readonly epoch: Epoch;
  /** What the store knows of changes of epoch. */
  readonly changes: RestoredStore['changes'];
  /** log2 of scrypt's cost, if the home gets a key. */
  readonly workFactor: number | undefined;
  /** Takes each chain whose share of the current epoch is missing or damaged. Without it, that is an error. */
  readonly bad?: BadChains | undefined;
}

export interface LoadedShares {
  readonly shareSets: readonly KeyShareSet[];
  /** Of keys that all cosigners were making together. */
  readonly heldKeys: readonly GeneratedKey[];
  /** Chains whose cosigners have not made a key yet. */
  readonly keyless: readonly string[];
  readonly files: HomeShares;
  /**
   * Chains of quorumsign.yaml that get their shares only after a change of epoch, see
   * `further-chains.ts`.
   */
  readonly waiting: readonly string[];
  /** Of keys on the disk that are not among the shares of the current epoch. */
  readonly warnings: readonly string[];
}

/** Whether anything in this home needs a passphrase. @throws Problem `key`, `HOME` */
export async function needsPassphrase(home: string, config: Config, epoch: Epoch, bad?: BadChains): Promise<boolean> {
  const { shares } = homePaths(home);
  if (epoch.number === FIRST_EPOCH.number)
    for (const { chainId } of config.chains) await forChain(bad, chainId, () => checkImported(home, chainId));
  if (await hasHomeKey(shares)) return true;
  if (epoch.name !== '') {
    const isThere = (await listEpochs(shares)).some((each) => each.epoch.name === epoch.name);
    return isThere && (await listShares(shareSetFolder(shares, epoch))).some(({ encrypted }) => encrypted);
  }
  if (epoch.number !== FIRST_EPOCH.number) return false;
  const further = await findFurtherChains(shares, config, bad);
  // The chains that these take their shares from need not be in quorumsign.yaml any more.
  const opened = [...(await splitByKey(shares, config)).keyed, ...further.map(({ keyOf }) => ({ chainId: keyOf }))];
  for (const { chainId } of opened) {
    if (further.some((each) => each.chainId === chainId)) continue;
    const isEncrypted = await forChain(bad, chainId, async () => {
      await checkChainName(shares, chainId);
      return (await findShare(shares, chainId)).encrypted;
    });
    if (isEncrypted) return true;
  }
  return false;
}

/** @throws Problem `key`, FrostError; Problem `HOME` */
export async function loadShares(given: LoadSharesOptions): Promise<LoadedShares> {
  const { home, passphrase, epoch, changes, workFactor, frost, bad } = given;
  const waiting = chainsThatWait(given.config, epoch, changes);
  const config = { ...given.config, chains: given.config.chains.filter(({ chainId }) => !waiting.includes(chainId)) };
  const options = { ...given, config };
  const { shares: directory } = homePaths(home);
  await removeUnfinishedShareSets(directory);
  await checkBackupKeys(directory, config);
  const isEncrypted = passphrase !== undefined;
  const files = createHomeShares({ cluster: config.cluster, directory, isEncrypted, workFactor });
  await files.setBackupKeys(config.keys.backup, passphrase, bad);
  const keys = { homeKey: files.homeKey(), passphrase };
  const members = membersOf(config);
  const epochs = await listEpochs(directory);
  const held = epoch.number === 0 ? [] : await listHeldShares(directory, epoch);
  const current = epoch.name === '' ? { epoch, members } : epochs.find((each) => each.epoch.name === epoch.name);
  if (epoch.number > 0 && current !== undefined) {
    await checkRoom(shareSetFolder(directory, epoch), config, bad);
    const further = await findFurtherChains(shareSetFolder(directory, epoch), bad?.without(config) ?? config, bad);
    for (const each of further)
      await forChain(bad, each.chainId, () =>
        files.writeFurther([each], { epoch, identifier: identifierIn(current, config), passphrase, frost }),
      );
  }
  // The change that a chain waits for passes on the share of its old id, also if that entry is gone
  // already.
  const passedOn = given.config.chains.flatMap(({ chainId, keyOf }) => (waiting.includes(chainId) && keyOf) || []);
  // So does a change that is under way with each chain that it names.
  const underWay = changeUnderWay(changes, epoch);
  const onDisk = (await listShares(directory)).map(({ chainId }) => chainId);
  passedOn.push(...(underWay?.chains ?? []).flatMap(({ chainId }) => (onDisk.includes(chainId) ? chainId : [])));
  // With a chain that such a change does not name, this cosigner could not end the epoch.
  const isLeftOut = (chainId: string) =>
    waiting.includes(chainId) ||
    (underWay !== undefined && ![...config.chains, ...underWay.chains].some((each) => each.chainId === chainId));
  const chainIds =
    epoch.number === FIRST_EPOCH.number
      ? [...new Set([...(await splitByKey(directory, config)).keyed.map(({ chainId }) => chainId), ...passedOn])]
      : await leftOfFirstEpoch(directory, epochs, changes);
  const first = await loadSet(options, keys, { epoch: FIRST_EPOCH, members, threshold: config.threshold }, chainIds);
  const warnings = (await findLeftBehind(directory, epoch)).map(leftBehindText);
  const isFirst = epoch.number === FIRST_EPOCH.number;
  const unlisted = isFirst ? onDisk.filter((chainId) => !chainIds.includes(chainId) && !isLeftOut(chainId)) : [];
  const more = await loadUnlisted(options, keys, first, unlisted);
  warnings.push(...more.warnings);
  // The first epoch may have no key yet.
  const shareSets: KeyShareSet[] =
    first.chains.length === 0 && !isFirst ? [] : [{ ...first, chains: [...first.chains, ...more.chains] }];
  for (const described of epochs) {
    const folder = shareSetFolder(directory, described.epoch);
    const isWaiting = (chainId: string) => described.epoch.name === epoch.name && isLeftOut(chainId);
    const ids = (await listShares(folder)).map(({ chainId }) => chainId).filter((chainId) => !isWaiting(chainId));
    shareSets.push(await loadSet(options, keys, described, ids));
  }
  const loaded = shareSets.find((each) => each.epoch.name === epoch.name);
  if (loaded !== undefined && underWay !== undefined)
    assertPassedOn(loaded, underWay, config.cosigner, shareSetFolder(directory, epoch));
  const keyless = await checkChains(directory, options, loaded);
  const heldKeys = loaded === undefined ? [] : await loadHeld(options, keys, loaded, held);
  if (loaded !== undefined && underWay !== undefined)
    for (const { chainId } of await listShares(shareSetFolder(directory, epoch)))
      if (isLeftOut(chainId) && !waiting.includes(chainId)) warnings.push(leftOutText(chainId, underWay));
  warnings.push(...(bad?.unlisted ?? []).map((each) => unopenedText(directory, each)));
  return { shareSets, heldKeys, keyless, files, waiting, warnings };
}

/**
 * Reads shares of the first epoch whose chains are not listed. One that cannot be read must not cost
 * the other chains their votes. No change begins while it is there (`keys-aside.ts`).
 */
async function loadUnlisted(
  options: LoadSharesOptions,
  keys: Keys,
  first: KeyShareSet,
  chainIds: readonly string[],
): Promise<{ readonly chains: SharedChain[]; readonly warnings: string[] }> {
  const directory = homePaths(options.home).shares;
  const [chains, warnings]: [SharedChain[], string[]] = [[], []];
  for (const chainId of chainIds) {
    try {
      chains.push(await loadChain(options, keys, { ...first, directory }, chainId));
    } catch (error) {
      if (!(isProblem(error, 'key', 'command') || error instanceof FrostError)) throw error;
      options.bad?.add(chainId, error);
      if (options.bad === undefined) warnings.push(unopenedText(directory, { chainId, error }));
    }
  }
  return { chains, warnings };
}

function unopenedText(directory: string, { chainId, error }: BadChain): string {
  return `The key share of ${chainId}, which is not in quorumsign.yaml, cannot be opened. Refreshes and changes of the members are refused until you fix that, or move its files to a safe place outside ${directory}. ${error.message}`;
}

function leftOutText(chainId: string, change: EpochChange): string {
  return `The change to epoch ${change.epoch} is under way, and does not pass on ${chainId}, which is not in quorumsign.yaml. No key is destroyed by that. To pass it on, withdraw from the change on every cosigner, restart them, and make another change`;
}

/** The change from this epoch that this cosigner takes part in. */
function changeUnderWay({ agreed, changes }: RestoredStore['changes'], epoch: Epoch): EpochChange | undefined {
  const { change, authorised, agreements = [] } = changes.at(-1) ?? {};
  if (change === undefined || change.epoch <= epoch.number) return undefined;
  return authorised || agreed.length > 0 || agreements.length > 0 ? change : undefined;
}

/**
 * A change that this cosigner takes part in can end its epoch at any moment. A key that was added
 * since would be left behind in that epoch. A dealer needs its share of each key of the change.
 *
 * @throws Problem `HOME`
 */
function assertPassedOn({ chains }: KeyShareSet, change: EpochChange, cosigner: string, folder: string): void {
  const missing = change.chains.find(({ chainId }) => !chains.some((each) => each.chainId === chainId));
  if (missing !== undefined && change.dealers.includes(cosigner)) {
    const problem = `the change to epoch ${change.epoch} is under way, and needs the share of ${missing.chainId}. Put the files of that chain back into ${folder}, and start again`;
    throw new Problem('HOME', problem);
  }
  const passedOn = keysPassedOn(change);
  const left = chains.find(({ group }) => !passedOn.some((key) => Buffer.compare(key, group.groupKey) === 0));
  if (left === undefined) return;
  const problem = `the change to epoch ${change.epoch} is under way, and does not pass on the key of ${left.chainId}. Take that chain out of quorumsign.yaml, and start again. Keep its files in ${folder}: they may be all that is left of its key. When the change is over, quorumsign keys rescue brings the key back`;
  throw new Problem('HOME', problem);
}

/**
 * Reads the share of a chain that is added while running.
 *
 * @param described - the current epoch
 */
export async function loadAddedChain(
  options: Omit<LoadSharesOptions, 'epoch' | 'changes' | 'workFactor'> & { readonly homeKey: HomeKey | undefined },
  described: Omit<KeyShareSet, 'chains'>,
  chainId: string,
): Promise<SharedChain> {
  const { homeKey, passphrase } = options;
  const directory = shareSetFolder(homePaths(options.home).shares, described.epoch);
  await checkChainName(directory, chainId);
  return await loadChain(options, { homeKey, passphrase }, { ...described, directory }, chainId);
}

/**
 * Chains with shares of the first epoch that may still be there in a later one. Only those that a
 * change or `recover` passed on count: others were copied there for later.
 */
async function leftOfFirstEpoch(
  directory: string,
  epochs: readonly EpochDescription[],
  { start, past }: RestoredStore['changes'],
): Promise<string[]> {
  const ends = [start, ...past].flatMap((each) => each?.end?.change ?? []);
  const recovered = epochs.find(({ recoveredFrom }) => recoveredFrom !== undefined);
  const passedOn = [
    ...(ends.find(({ from }) => from.length === 0)?.chains ?? []),
    ...(recovered === undefined ? [] : await listShares(shareSetFolder(directory, recovered.epoch))),
  ].map(({ chainId }) => chainId);
  return (await listShares(directory)).flatMap(({ chainId }) => (passedOn.includes(chainId) ? [chainId] : []));
}

/** Of the first epoch. */
export function membersOf({ cosigners }: Config): EpochMember[] {
  return cosigners.map(({ name, id, address }) => ({ name, identifier: id, address }));
}

/** This cosigner's share identifier in an epoch. @throws Problem `HOME` */
export function identifierIn({ members }: Pick<KeyShareSet, 'members'>, { cosigner }: Config): number {
  const own = members.find(({ name }) => name === cosigner);
  if (own !== undefined) return own.identifier;
  const problem = `${cosigner} is not among the members ${members.map(({ name }) => name).join(', ')}`;
  throw new Problem('HOME', problem);
}

/**
 * @returns the chains that wait for a key
 * @throws Problem `HOME` for any other chain of quorumsign.yaml of which the current epoch has no
 *   share
 */
async function checkChains(
  directory: string,
  { config, bad }: LoadSharesOptions,
  current: KeyShareSet | undefined,
): Promise<string[]> {
  if (current === undefined) return [];
  const folder = shareSetFolder(directory, current.epoch);
  const { keyed, keyless } = await splitByKey(folder, config);
  for (const { chainId } of keyed) {
    if (current.chains.some((each) => each.chainId === chainId)) continue;
    await forChain(bad, chainId, async () => {
      await checkChainName(folder, chainId);
      const problem = `quorumsign.yaml has the chain ${chainId}, but ${folder} has no share of it; make one with quorumsign keys generate --out DIR or keys split, or remove the chain`;
      throw new Problem('HOME', problem);
    });
  }
  return keyless.map(({ chainId }) => chainId);
}

type Keys = { readonly homeKey: HomeKey | undefined; readonly passphrase: string | undefined };

async function loadSet(
  options: LoadSharesOptions,
  keys: Keys,
  described: Omit<KeyShareSet, 'chains'>,
  chainIds: readonly string[],
): Promise<KeyShareSet> {
  const { epoch, members, threshold, recoveredFrom } = described;
  const directory = shareSetFolder(homePaths(options.home).shares, epoch);
  const chains = [];
  // The shares of another epoch are there for a change, which needs all of them.
  const bad = epoch.name === options.epoch.name && options.epoch.number > 0 ? options.bad : undefined;
  for (const chainId of chainIds) {
    const chain = await forChain(bad, chainId, () =>
      loadChain(options, keys, { epoch, members, threshold, directory }, chainId),
    );
    if (chain !== undefined) chains.push(chain);
  }
  return { epoch, members, threshold, recoveredFrom, chains };
}

/** Shares of keys that all cosigners were making together when the process ended. */
async function loadHeld(
  options: LoadSharesOptions,
  keys: Keys,
  current: KeyShareSet,
  chainIds: readonly string[],
): Promise<GeneratedKey[]> {
  const held = [];
  for (const chainId of chainIds) {
    const directory = heldShareFolder(homePaths(options.home).shares, chainId);
    const { transcript, ...shared } = await loadChain(options, keys, { ...current, directory }, chainId);
    if (transcript !== undefined) held.push({ ...shared, transcript });
  }
  return held;
}

async function loadChain(
  { config, frost }: Pick<LoadSharesOptions, 'config' | 'frost'>,
  keys: Keys,
  { directory, members, threshold }: Omit<KeyShareSet, 'chains'> & { readonly directory: string },
  chainId: string,
): Promise<SharedChain> {
  const { group, transcript } = await readFittingPart({ directory, members, threshold }, chainId, frost);
  const identifier = identifierIn({ members }, config);
  const share = await readShare({ directory, chainId, ...keys, identifier, group }, frost);
  return { chainId, group, share, transcript };
}
