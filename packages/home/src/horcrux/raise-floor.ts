/**
 * Raises the floor in the store of a home that gets its share from Horcrux. The store stays the
 * same one. So other cosigners that have heard of it already go on to accept it.
 */

import { Problem } from '@quorumsign/base';
import { Admission, firstChainRecords } from '@quorumsign/core';
import { compareHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { Config } from '../config/schema.js';
import { editHomeStore } from '../state/offline-store.js';

/**
 * Does nothing if the store has a higher mark already.
 *
 * @throws Problem `REFUSED` if the cosigner has taken part, and below this floor; StoreError
 */
export async function raiseFloor(home: string, { cluster, cosigner }: Config, floor: MarkRecord): Promise<void> {
  await editHomeStore(home, { cluster, cosigner }, async ({ marks, chainRecords, admission }, append) => {
    const mark = marks.find(({ chainId }) => chainId === floor.chainId);
    if (mark !== undefined && compareHrs(floor, mark) <= 0) return;
    if (admission !== Admission.FIRST) {
      const problem = `Horcrux has signed after this cosigner began to: up to height ${floor.height - 1n}, and ${cosigner} is at ${mark?.height ?? 0n}. Two signers of one key sign twice. Stop all cosigners and Horcrux everywhere; set chains[].floor in every quorumsign.yaml to a height above the latest height of every node; then start the cosigners`;
      throw new Problem({ code: 'REFUSED', problem });
    }
    await append(firstChainRecords({ chainId: floor.chainId, floor }, { marks, chainRecords }));
  });
}
