/** The home that a backup would give, read in memory. */

import { basename, dirname } from 'node:path';
import { FIRST_EPOCH, type HomeKnowledge, knowledgeOf } from '@quorumsign/core';
import {
  type Config,
  createVerifier,
  hashes,
  isOfEpoch,
  membersOf,
  type OpenedBackup,
  shareCopyOf,
  standingBy,
} from '@quorumsign/home';
import {
  EPOCH_FILE,
  type EpochDescription,
  epochOfFolder,
  parseEpoch,
  parsePublicPart,
} from '@quorumsign/home/keystore';

export interface BackedUpHome {
  readonly knowledge: HomeKnowledge;
  /** Of the backup's epoch. */
  readonly members: EpochDescription['members'];
}

/** Only key shares that were opened count. @param config - that the home gets. @throws Problem `key` */
export function backedUpHome(backup: OpenedBackup, config: Config): BackedUpHome {
  const { cluster, cosigner, threshold, chains } = config;
  const copy = shareCopyOf(backup.files);
  const epochs: EpochDescription[] = [{ cluster, epoch: FIRST_EPOCH, threshold, members: membersOf(config) }];
  for (const [path, content] of copy) {
    const epoch = epochOfFolder(dirname(path));
    if (epoch !== undefined && basename(path) === EPOCH_FILE) epochs.push(parseEpoch(path, content, epoch));
  }
  const shareSets = epochs.map((each) => ({
    ...each,
    chains: backup.shares
      .filter((share) => share.verdict === 'good' && isOfEpoch(share, each.epoch))
      .map(({ path, chainId }) => {
        const file = path.replace(/\w+$/, 'json');
        const { group } = parsePublicPart(file, copy.get(file) ?? new Uint8Array(), chainId);
        return { chainId, key: group.groupKey, sharing: group.commitments.at(-1) };
      }),
  }));
  const knowledge = knowledgeOf(
    {
      cluster,
      cosigner,
      shareSets,
      furtherChains: chains.flatMap(({ chainId, keyOf }) => (keyOf === undefined ? [] : { chainId, keyOf })),
      hasStore: false,
      stores: [],
      history: { place: '', signatures: [] },
      standBy: standingBy(config),
      backedUp: backup.knownRecords,
    },
    { sha256: hashes.sha256, verify: createVerifier() },
  );
  return { knowledge, members: epochs.find((each) => isOfEpoch(each, backup.epoch))?.members ?? [] };
}
