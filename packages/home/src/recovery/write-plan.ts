/** Writes what a plan of a recovery says of one home. Old shares stay until the next change of the members is over. */

import { refused } from '@quorumsign/base';
import { encodeKnowledge, type HomeKnowledge, type RecoveryPlan, recoveredRecords } from '@quorumsign/core';
import { equalBytes } from '@quorumsign/sign-state';
import { homePaths } from '../home-paths.js';
import { copyShareSet, listEpochs } from '../keystore/share-sets.js';
import { membersOf } from '../shares-in-use/load-shares.js';
import { replaceHomeStore } from '../state/offline-store.js';
import { type RecoveringHome, readKnowledge } from './read-knowledge.js';

/**
 * @param known - of this home, when the plan was made
 * @returns where the old store is now; undefined if there was none
 * @throws Problem `REFUSED` if the home has changed since; Problem `store`, `key`
 */
export async function writePlan(
  { home, config, reading }: RecoveringHome,
  known: HomeKnowledge,
  plan: RecoveryPlan,
): Promise<string | undefined> {
  const { cluster, cosigner } = config;
  const recovered = recoveredRecords(plan, cosigner);
  if (recovered === undefined) throw new Error(`impossible: ${cosigner} takes no part in this plan`);
  const { shares } = homePaths(home);
  const { sources, chainIds, ...epoch } = recovered.shares;
  // A copy has the members of its source.
  const described = (await listEpochs(shares)).find((each) => each.epoch.name === sources[0]?.name);
  const members = described?.members ?? membersOf(config);
  return await replaceHomeStore(home, config, async () => {
    // The store is locked only now. A service manager may have started the cosigner during a question.
    const { knowledge } = await readKnowledge({ home, config, reading: { ...reading, warn: () => {} } });
    if (!equalBytes(encodeKnowledge(knowledge), encodeKnowledge(known))) {
      const problem = `${cosigner} had to stay stopped, but its store has changed meanwhile; nothing was changed. Stop every cosigner, and read a new height`;
      throw refused(problem);
    }
    await copyShareSet(shares, sources, { cluster, threshold: plan.threshold, members, ...epoch }, chainIds);
    return recovered.records;
  });
}
