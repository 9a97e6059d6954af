/** What the first store of a cosigner begins with. */

import { Problem } from '@quorumsign/base';
import { type CoreRecord, firstStoreRecords } from '@quorumsign/core';
import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { listEpochs } from '../keystore/share-sets.js';

/**
 * A mark for each chain that may have signed before, at its floor.
 *
 * @param neverSigned - chains without a floor have never signed anything
 * @throws Problem `CHAIN_FLOOR_MISSING`
 */
export function firstMarks(config: Config, now: Date, neverSigned = false): MarkRecord[] {
  return config.chains.flatMap(({ chainId, floor, standBy }) => {
    if (floor === undefined && !neverSigned && standBy !== true)
      throw new Problem({ code: 'CHAIN_FLOOR_MISSING', chainId });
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
  throw new Problem({ code: 'REFUSED', problem });
}
