/** Pauses a chain in the store of a stopped cosigner. `pauseStopped` decides what is written. */

import { Problem, usageError } from '@quorumsign/base';
import { pauseStopped, type StoppedPauseRefusal } from '@quorumsign/core';
import type { MarkRecord } from '@quorumsign/sign-state';
import { assertNotRootIn } from '../checks/permissions.js';
import { loadConfig } from '../config/load-config.js';
import type { HomeContext } from '../context.js';
import { assertNotEmptied } from '../migrate/emptied-home.js';
import { readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { editHomeStore } from './offline-store.js';

const REFUSALS: Readonly<Record<StoppedPauseRefusal, string>> = {
  EPOCH_CLOSED:
    'this cosigner has stopped in a change of the members or a refresh. Pause the other homes, or start the cosigners and run this again',
  NOT_ADMITTED:
    'this store does not take part in the cluster: it is new, removed or fenced. Pause the other homes. If the cluster has never run, give the chain standBy: true',
};

export interface PausedHome {
  readonly cosigner: string;
  readonly epoch: number;
  /** So many homes of this epoch and this reset number have to be paused. */
  readonly threshold: number;
  readonly resetNumber: number;
  /** Of this cosigner alone. */
  readonly mark: MarkRecord | undefined;
}

/** It opens no key share. @throws Problem `USAGE`, `REFUSED`, `RETIRED`, …; Problem `STORE_LOCKED` while the cosigner runs */
export async function pauseHome(
  context: Pick<HomeContext, 'now'>,
  { home, chainId }: { readonly home: string; readonly chainId: string },
): Promise<PausedHome> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertNotEmptied(home);
  return await editHomeStore(home, config, async (restored, append) => {
    // A chain that has left the file may come back.
    const known = new Set([...config.chains, ...restored.marks].map((each) => each.chainId));
    for (const recorded of restored.chainRecords?.keys() ?? []) known.add(recorded);
    if (!known.has(chainId)) throw usageError(`there is no chain ${chainId}; this home has ${[...known].join(', ')}`);
    const verdict = pauseStopped(restored, chainId, context.now().getTime());
    if (verdict.kind === 'refused') throw refused(verdict.code);
    const current = await readCurrentEpoch(home, config);
    if (current === undefined) throw refused('NOT_ADMITTED');
    await append(verdict.records);
    const { epoch, threshold } = current;
    return {
      cosigner: config.cosigner,
      epoch: epoch.number,
      threshold,
      resetNumber: verdict.resetNumber,
      mark: verdict.mark,
    };
  });
}

function refused(code: StoppedPauseRefusal): Problem {
  const problem = `${code}: ${REFUSALS[code]}. Nothing was changed, so this home does not count as paused`;
  return new Problem('REFUSED', problem);
}
