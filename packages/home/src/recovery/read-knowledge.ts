/** Reads what the home of a stopped cosigner knows, for the planner of a recovery. No share is opened. */

import { errnoOf, isProblem, Problem } from '@quorumsign/base';
import {
  type ClaimedSignature,
  FIRST_EPOCH,
  type HomeKnowledge,
  type KnownKey,
  type KnownShares,
  knowledgeOf,
} from '@quorumsign/core';
import type { PeerAddress } from '@quorumsign/net/peer';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { readBackedUp, standingBy } from '../backup/known-records.js';
import type { Config } from '../config/schema.js';
import { fileProblem } from '../files/text-file.js';
import { hashes } from '../hashes.js';
import { lastSignedOfEach } from '../history/last-signed.js';
import { homePaths } from '../home-paths.js';
import { restoredText, restoreKeys } from '../keystore/restore-keys.js';
import { listShares, readGroup } from '../keystore/share-files.js';
import { type EpochDescription, listEpochs, shareSetFolder } from '../keystore/share-sets.js';
import { membersOf } from '../shares-in-use/load-shares.js';
import { hasStore } from '../store/node-store.js';
import { createVerifier } from '../verifier.js';
import { isGivenUp, type Reading, readOldStores } from './old-stores.js';

/** The very last one may be an old vote, for which a slow node has asked again. */
const HISTORY_SIGNATURES = 64;
const DAMAGED = ['KEY_FILE_MISSING', 'KEY_FILE_MALFORMED'];

export interface RecoveringHome {
  readonly home: string;
  readonly config: Config;
  readonly reading: Reading;
}

export interface ReadHome {
  readonly knowledge: HomeKnowledge;
  /** Every other cosigner that this home has heard of, at its latest address. */
  readonly peers: readonly PeerAddress[];
}

/** @throws Problem `FILE` if something may be whole, and cannot be read; Problem `key`, `store` */
export async function readKnowledge(recovering: RecoveringHome): Promise<ReadHome> {
  for (const stale of await restoreKeys(homePaths(recovering.home).shares))
    recovering.reading.warn(restoredText(stale));
  return await peekKnowledge(recovering);
}

/** Writes nothing, so the cosigner may run. @throws as {@link readKnowledge} */
export async function peekKnowledge({ home, config, reading }: RecoveringHome): Promise<ReadHome> {
  const { cluster, cosigner, threshold } = config;
  const paths = homePaths(home);
  const stores = await readOldStores(paths.store, reading);
  const first: EpochDescription = { cluster, epoch: FIRST_EPOCH, threshold, members: membersOf(config) };
  const epochs = [first, ...(await listEpochs(paths.shares))];
  const shareSets: KnownShares[] = [];
  for (const each of epochs)
    shareSets.push({ ...each, chains: await keysIn(shareSetFolder(paths.shares, each.epoch), reading) });
  // Such a chain gets its share at the next start, also if the backup is older than it.
  const furtherChains = config.chains.flatMap(({ chainId, keyOf }) => (keyOf === undefined ? [] : { chainId, keyOf }));
  const chainIds = new Set(
    [...shareSets.flatMap(({ chains }) => chains), ...furtherChains].map((one) => chainOfKeyId(one.chainId)),
  );
  const signatures = await signaturesIn(paths.history, [...chainIds], reading);
  const history = { place: paths.history, signatures };
  const beside = { standBy: standingBy(config), backedUp: await readBackedUp(home) };
  const knowledge = knowledgeOf(
    { cluster, cosigner, shareSets, furtherChains, hasStore: await hasStore(paths.store), stores, history, ...beside },
    { sha256: hashes.sha256, verify: createVerifier() },
  );
  const changes = stores.flatMap(({ state }) => state.changes.changes.flatMap(({ change }) => change ?? []));
  const members = [...changes, ...epochs].flatMap((each) =>
    each.members.map(({ name, address }) => ({ name, address })),
  );
  const addresses = new Map(members.map(({ name, address }) => [name, address]));
  for (const [name, address] of Object.entries(config.peers)) addresses.set(name, address);
  addresses.delete(cosigner);
  return { knowledge, peers: [...addresses].map(([name, address]) => ({ name, address })) };
}

async function keysIn(folder: string, { warn }: Reading): Promise<KnownKey[]> {
  const keys: KnownKey[] = [];
  for (const { chainId } of await listShares(folder)) {
    try {
      const { groupKey, commitments } = await readGroup(folder, chainId);
      keys.push({ chainId, key: groupKey, sharing: commitments.at(-1) });
    } catch (error) {
      if (!(isProblem(error, 'key') && DAMAGED.includes(error.code))) throw error;
      warn(`The key share of ${chainId} in ${folder} does not count, and stays there: keep it. ${error.message}`);
    }
  }
  return keys;
}

async function signaturesIn(
  history: string,
  chainIds: readonly string[],
  reading: Reading,
): Promise<ClaimedSignature[]> {
  try {
    const entries = [...(await lastSignedOfEach(history, chainIds, HISTORY_SIGNATURES)).values()].flat();
    return entries.map(({ bytes, signature, reset, at }) => ({
      atMs: Date.parse(at),
      resetNumber: reset,
      signBytes: Buffer.from(bytes, 'base64'),
      signature: Buffer.from(signature, 'base64'),
    }));
  } catch (error) {
    if (errnoOf(error) === undefined && !isProblem(error, 'HISTORY_DAMAGED', 'NEWER_RELEASE')) throw error;
    if (isGivenUp(history, reading) && chainIds.length > 1) {
      // The signatures of some chains may lie after the damage.
      const found: ClaimedSignature[] = [];
      for (const chainId of chainIds) found.push(...(await signaturesIn(history, [chainId], reading)));
      return found;
    }
    if (isGivenUp(history, reading)) {
      reading.warn(`${history} cannot be read. What it knows of ${chainIds.join()} does not count.`);
      return [];
    }
    const problem = `cannot read what this history knows (${error instanceof Problem ? error.message : fileProblem(error)}). Only if you cannot fix that, add --unreadable ${history}. Nothing was changed`;
    throw new Problem('FILE', problem, { place: history, cause: error });
  }
}
