/**
 * When a recovered cluster starts, no other epoch can sign. This looks at the disks, so it also finds
 * machines that do not happen to come back in a schedule.
 */

import { Admission, type Epoch } from '@quorumsign/core';
import { Violation } from '../world-events.js';
import type { Estate } from './estate.js';
import type { Site } from './site.js';
import { epochsOfChanges } from './truth.js';

/** @param liar - it signs with the machines of every epoch that it is a member of */
export function assertNoOtherEpoch(estate: Estate, recovered: Epoch, liar: string | undefined): void {
  for (const { epoch, members, threshold } of estate.epochs.values()) {
    if (epoch.name === recovered.name) continue;
    const able = estate.sites.filter((site) => canSign(estate, site, epoch));
    const names = new Set([...able, ...members.filter(({ name }) => name === liar)].map(({ name }) => name));
    if (names.size >= threshold)
      throw new Violation(
        'no other epoch can sign',
        `${[...names].join(', ')} can, in epoch ${epoch.number}-${epoch.name}`,
      );
  }
}

function canSign(estate: Estate, site: Site, epoch: Epoch): boolean {
  const store = site.home.shareSetOf(epoch) && site.store;
  if (store === undefined || store.admission === Admission.REFUSED) return false;
  if (store.epoch.number === epoch.number) return store.epoch.name === epoch.name && store.closedFor === '';
  return store.epoch.number < epoch.number && epochsOfChanges(estate, store).includes(epoch.name);
}
