/**
 * Which shares `members recover` uses, and whether another epoch could sign beside them.
 *
 * An epoch can sign if as many of its members come back as its threshold says. So the operator must
 * be able to say that enough of them never will.
 */

import type { EpochChange, RestoredStore } from '@quorumsign/cosigner';
import { type EpochDescription, type EpochName, listEpochs, listShares, shareSetFolder } from '@quorumsign/keystore';
import type { Config } from '../../config/schema.js';
import { CliError, usageError } from '../../errors.js';
import { FIRST_EPOCH, membersOf } from '../../home/load-shares.js';

/** The shares that a home has of one epoch. */
export interface ShareSet extends EpochDescription {
  /** How operators name the epoch: as its folder in `shares/`; the first one: 1. */
  readonly label: string;
  /**
   * Earlier recoveries have made these out of it. They have the same shares, and those of chains
   * that came later.
   */
  readonly copies: readonly EpochName[];
  /** Chains of all of them. */
  readonly chainIds: readonly string[];
}

type Members = Pick<ShareSet, 'members' | 'threshold'>;

/** What the operator says of machines that are not there. */
export interface Gone {
  /** They are not waited for. Their old stores may still come back. */
  readonly lost: readonly string[];
  /** Their disks do not exist any more. */
  readonly destroyed: readonly string[];
}

/** In the order of their epochs. @param directory - the `shares` folder of a home */
export async function findShareSets(directory: string, config: Config): Promise<ShareSet[]> {
  const { cluster, threshold } = config;
  const first: EpochDescription = { cluster, epoch: FIRST_EPOCH, threshold, members: membersOf(config) };
  const all: (EpochDescription & Pick<ShareSet, 'chainIds'>)[] = [];
  for (const described of [first, ...(await listEpochs(directory))]) {
    const shares = await listShares(shareSetFolder(directory, described.epoch));
    if (shares.length > 0) all.push({ ...described, chainIds: shares.map(({ chainId }) => chainId) });
  }
  const isCopy = ({ recoveredFrom }: EpochDescription) =>
    recoveredFrom !== undefined && all.some(({ epoch }) => epoch.name === recoveredFrom[0]?.name);
  return all
    .filter((each) => !isCopy(each))
    .map((each) => {
      const { number, name } = each.epoch;
      const copies = all.filter(({ recoveredFrom }) => recoveredFrom?.[0]?.name === name);
      const chainIds = [...new Set([each, ...copies].flatMap((one) => one.chainIds))];
      const label = name === '' ? `${number}` : `${number}-${name}`;
      return { ...each, label, copies: copies.map(({ epoch }) => epoch), chainIds };
    });
}

/** @param wanted - beginning of a label. @throws CliError `REFUSED` */
export function chooseShares(all: readonly ShareSet[], wanted: string | undefined): ShareSet {
  const labels = all.map(({ label }) => label).join(', ');
  const [only] = all;
  if (only === undefined)
    throw refused('expected shares in this home, found none; copy shares/ from a backup of this home, never store/');
  if (wanted === undefined) {
    if (all.length === 1) return only;
    throw refused(
      `this home has shares of several epochs: ${labels}. Give --epoch, on every machine the same: the latest one of which enough machines have shares`,
    );
  }
  const exact = all.find(({ label }) => label === wanted);
  const found = exact === undefined ? all.filter(({ label }) => label.startsWith(wanted)) : [exact];
  if (found[0] !== undefined && found.length === 1) return found[0];
  throw refused(`expected --epoch to name one of ${labels}, found ${wanted}`);
}

/**
 * Checks that enough members are left, and that no other epoch that this home knows of can sign.
 *
 * @param before - the old store, if it can be read
 * @throws CliError `USAGE`, `REFUSED`
 */
export function checkGone(
  { lost, destroyed }: Gone,
  from: ShareSet,
  {
    all,
    before,
    own,
  }: { readonly all: readonly ShareSet[]; readonly before: RestoredStore | undefined; readonly own: string },
): void {
  const gone = [...lost, ...destroyed];
  const known: Members[] = [
    ...all,
    ...(before?.changes.changes ?? []).flatMap(({ change }) => (change ? epochsOf(change) : [])),
  ];
  const names = [...new Set(known.flatMap(({ members }) => members.map(({ name }) => name)))];
  const stranger = gone.find((name) => !names.includes(name));
  if (stranger !== undefined)
    throw usageError(`--lost, --destroyed: expected one of ${names.join(', ')}, found ${stranger}`);
  if (gone.includes(own))
    throw usageError(`--lost, --destroyed: expected other cosigners, found ${own}, whose home this is`);
  const left = from.members.filter(({ name }) => !gone.includes(name));
  if (left.length < from.threshold)
    throw refused(
      `expected at least ${from.threshold} cosigners with their shares, found ${left.map(({ name }) => name).join(', ')}; copy the shares/ of another one from its backup into a home of its own`,
    );
  for (const { members, threshold } of known) {
    // A member that got a new store has another identifier. Its old disk is another machine.
    const isLeft = (member: ShareSet['members'][number]) =>
      left.some(({ name, identifier }) => name === member.name && identifier === member.identifier);
    const others = members.filter((member) => !isLeft(member) && !destroyed.includes(member.name));
    if (others.length < threshold) continue;
    const few = others.length - threshold + 1;
    throw refused(
      `${others.map(({ name }) => name).join(', ')} could sign without this cosigner if their old machines came back: ${threshold} of ${members.map(({ name }) => name).join(', ')} are enough. ` +
        `Destroy the disks of at least ${few} of them, and name those with --destroyed`,
    );
  }
}

/** While a change is under way, both epochs can sign. */
function epochsOf({ members, threshold, fromMembers, fromThreshold }: EpochChange): Members[] {
  return [
    { members, threshold },
    { members: fromMembers, threshold: fromThreshold },
  ];
}

function refused(problem: string): CliError {
  return new CliError({ code: 'REFUSED', problem });
}
