/** Changes of the members, before a disaster and after a recovery. */

import { changeFrom, changeId, type EpochChange, epochOf, type KeyShareSet, newcomerRecords } from '@quorumsign/core';
import { addressOf, CLUSTER } from '../epochs.js';
import { Home } from '../home.js';
import type { Estate } from './estate.js';
import type { Site } from './site.js';

const SIZES: readonly (readonly [members: number, threshold: number])[] = [
  [3, 2],
  [3, 2],
  [4, 3],
  [5, 3],
];

export interface Change {
  readonly change: EpochChange;
  /** The machines that were asked to take part. */
  readonly parties: readonly Site[];
  /** Whether t new members have their shares. */
  isDealt(): boolean;
  isOver(): boolean;
}

/**
 * Makes a change from an epoch, and authorises it. Members that are not in that epoch are renewed.
 *
 * @param isPlain - nothing else changes, and every new machine runs
 * @returns undefined if too few members are there
 */
export function makeChange(estate: Estate, shareSet: KeyShareSet, isPlain: boolean): Change | undefined {
  const { random, queue } = estate;
  const names = shareSet.members.map(({ name }) => name);
  const present = names.filter((name) => estate.here(name)?.process?.epochs?.epoch.name === shareSet.epoch.name);
  if (present.length < shareSet.threshold) return undefined;
  const dealers = random.some(present, shareSet.threshold);
  const [size, threshold] = isPlain || random.chance(0.5) ? [names.length, shareSet.threshold] : random.pick(SIZES);
  const stayingCount = random.chance(0.3) ? random.below(2) : names.length - random.below(3);
  const staying = isPlain ? names : random.some(names, Math.min(size, stayingCount));
  const isRenewed = (name: string) =>
    !present.includes(name) || (!isPlain && !dealers.includes(name) && random.chance(0.3));
  const renewed = staying.filter(isRenewed);
  const used = new Set([...estate.epochs.values()].flatMap(({ members }) => members.map(({ name }) => name))).size;
  const added = Array.from({ length: size - staying.length }, (_, at) => `c${used + at + 1}`);
  const members = [...staying, ...added];
  const change = changeFrom(
    { cluster: CLUSTER, shareSet, addressOf },
    { members, renewed, threshold, dealers },
    random.bytes(16),
  );
  const epoch = epochOf(change, changeId(change, estate.deps.sha256));
  estate.epochs.set(epoch.name, { epoch, threshold, members: change.members });
  estate.tell({ kind: 'change-made', epoch: epoch.number, name: epoch.name, members, threshold });
  for (const name of [...renewed, ...added]) {
    const old = estate.here(name);
    if (old !== undefined) estate.move(old, random.chance(0.5) ? 'away' : 'destroyed');
    if (isPlain || random.chance(0.9)) estate.start(estate.addSite(name, new Home([]), newcomerRecords()));
  }
  const parties = [...new Set([...dealers, ...members])].flatMap((name) => estate.here(name) ?? []);
  for (const { process } of parties)
    queue.after(random.between(0, 20), () =>
      process?.operate(
        (core, durable) => core.changeEpoch(change, durable),
        (problem) => problem && estate.say(`${process.name} refuses the change: ${problem}`),
      ),
    );
  const isIn = (name: string) => {
    const status = estate.here(name)?.process?.epochs;
    return status?.epoch.name === epoch.name && status.change?.isSettled !== false;
  };
  const isDealt = () => parties.filter(({ home }) => home.shareSetOf(epoch) !== undefined).length >= threshold;
  return { change, parties, isDealt, isOver: () => members.every(isIn) };
}

export function withdraw({ parties }: Change): void {
  for (const { process } of parties)
    process?.operate(
      (core, durable) => core.withdrawFromChange(durable),
      () => {},
    );
}
