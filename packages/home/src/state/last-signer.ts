/**
 * What a home knows if its cosigner is the last one: the whole key, and everything that was signed.
 * Only such a home can hand its validator to another signer. Its store stays locked meanwhile, so
 * that no cosigner starts here and signs more.
 */

import { refusedUnchanged } from '@quorumsign/base';
import { Admission, foldRecords, type RestoredStore, storedHandOver } from '@quorumsign/core';
import { compareHrs, floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/permissions.js';
import { loadConfig } from '../config/load-config.js';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { type CurrentEpoch, readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { readStore } from '../store/node-store.js';
import { editHomeStore } from './offline-store.js';

/** A cosigner that does not run, and cannot start. */
export interface StoppedSigner {
  readonly home: string;
  readonly config: Config;
  readonly restored: RestoredStore;
  /** The last message of a chain; undefined: none was ever signed. */
  markOf(chainId: string): MarkRecord | undefined;
}

/** @throws Problem `STORE_LOCKED` while it runs, …; Problem; and what `use` throws */
export async function withStoppedSigner<T>(
  home: string,
  now: Date,
  use: (signer: StoppedSigner) => Promise<T>,
): Promise<T> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  return await editHomeStore(home, config, (restored) => use(signerOf({ home, config, restored }, now)));
}

/** The home as it would be if its cosigner stopped now. Only for checks, because it may sign more. */
export async function asIfStopped(home: string, now: Date): Promise<StoppedSigner> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  const { records } = await readStore(homePaths(home).store);
  return signerOf({ home, config, restored: foldRecords(records) }, now);
}

function signerOf({ home, config, restored }: Omit<StoppedSigner, 'markOf'>, now: Date): StoppedSigner {
  const markOf = (chainId: string): MarkRecord | undefined => {
    const mark = storedHandOver(restored, chainId);
    const floor = config.chains.find((each) => each.chainId === chainId)?.floor ?? 0n;
    const below = floor === 0n ? undefined : floorMark(floor, chainId, now.getTime());
    return below !== undefined && (mark === undefined || compareHrs(below, mark) > 0) ? below : mark;
  };
  return { home, config, restored, markOf };
}

/**
 * Checks that nobody else has the key, or knows more of what was signed.
 *
 * @returns the epoch, in which this cosigner signs alone
 * @throws Problem `REFUSED`, `HOME`, `key`
 */
export async function assertLast(signer: StoppedSigner): Promise<CurrentEpoch> {
  const current = await epochOf(signer);
  assertAlone(current, signer.config);
  assertSettled(signer.restored);
  return current;
}

/** The same checks, but the cosigner may still be one of several. A change then comes first anyway. */
export async function assertMayBeLast(signer: StoppedSigner): Promise<CurrentEpoch> {
  const current = await epochOf(signer);
  if (current.threshold === 1) assertSettled(signer.restored);
  return current;
}

async function epochOf({ home, config }: StoppedSigner): Promise<CurrentEpoch> {
  const current = await readCurrentEpoch(home, config);
  if (current === undefined)
    throw refusedUnchanged(`${config.cosigner} is in no epoch, and has no key; run this on a member`);
  return current;
}

function assertAlone({ members, threshold }: CurrentEpoch, { cosigner }: Config): void {
  if (threshold === 1) return;
  const others = members.filter(({ name }) => name !== cosigner).map(({ name }) => `--remove ${name}`);
  throw refusedUnchanged(
    `this cosigner does not sign alone: it is one of ${members.length}, and the key needs ${threshold} of them. First, with all of them running: ` +
      `quorumsign members change ${others.join(' ')} --threshold 1`,
  );
}

/** Another cosigner may have the key too, or know more of what was signed. */
function assertSettled({ epoch, closedFor, changes, admission }: RestoredStore): void {
  if (closedFor !== '' || changes.changes.some(({ change }) => (change?.epoch ?? 0) > epoch.number))
    throw refusedUnchanged(
      'a change of the members is under way; start this cosigner, and wait until the change is over. A withdrawn change is over only after another one: quorumsign keys refresh',
    );
  if (admission !== Admission.ADMITTED)
    throw refusedUnchanged('this store does not take part in the cluster: it is new, or the others have refused it');
}
