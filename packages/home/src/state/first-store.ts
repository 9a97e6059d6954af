/** The first store of a cosigner, with the floors of its quorumsign.yaml. */

import { Problem, refused } from '@quorumsign/base';
import { type CoreRecord, firstStoreRecords } from '@quorumsign/core';
import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/permissions.js';
import { loadConfig } from '../config/load-config.js';
import type { Config } from '../config/schema.js';
import type { HomeContext } from '../context.js';
import { homePaths } from '../home-paths.js';
import { listEpochs } from '../keystore/share-sets.js';
import { createHomeStore } from './offline-store.js';

/**
 * A mark for each chain that may have signed before, at its floor.
 *
 * @param neverSigned - chains without a floor have never signed anything
 * @throws Problem `CHAIN_FLOOR_MISSING`
 */
function firstMarks(config: Config, now: Date, neverSigned = false): MarkRecord[] {
  return config.chains.flatMap(({ chainId, floor, standBy }) => {
    if (floor === undefined && !neverSigned && standBy !== true)
      throw new Problem('CHAIN_FLOOR_MISSING', `${chainId} has no floor in quorumsign.yaml (chains[].floor)`);
    return floor === undefined || floor === 0n ? [] : floorMark(floor, chainId, now.getTime());
  });
}

/** The records of that store. @throws as {@link firstMarks} */
export function firstRecords(config: Config, now: Date, neverSigned = false): CoreRecord[] {
  const floors = new Map(firstMarks(config, now, neverSigned).map((mark) => [mark.chainId, mark]));
  return firstStoreRecords(
    config.chains.map(({ chainId, standBy }) => ({ chainId, standBy, floor: floors.get(chainId) })),
  );
}

/**
 * A new store knows no epoch. Since a change of the members, only another change gives a cosigner a
 * new store.
 *
 * @throws Problem `REFUSED`
 */
export async function assertFirstEpoch(home: string): Promise<void> {
  const latest = (await listEpochs(homePaths(home).shares)).at(-1);
  if (latest === undefined) return;
  const problem = `this home has shares of epoch ${latest.epoch.number}, so it is too late for a first store; on another cosigner: quorumsign members change --renew NAME --out FILE`;
  throw refused(problem);
}

export interface InitStoreRequest {
  readonly home: string;
  /** The keys of the chains without a floor have never signed. */
  readonly neverSigned: boolean;
}

/** @throws Problem `USAGE`, `CHAIN_FLOOR_MISSING`, `STORE_EXISTS` */
export async function initStore(
  context: Pick<HomeContext, 'now'>,
  { home, neverSigned }: InitStoreRequest,
): Promise<{ cosigner: string; marks: readonly MarkRecord[] }> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertFirstEpoch(home);
  const marks = firstMarks(config, context.now(), neverSigned);
  await createHomeStore(home, config, firstRecords(config, context.now(), neverSigned));
  return { cosigner: config.cosigner, marks };
}
