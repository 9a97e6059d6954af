/** Which machines have their homes, and which are empty. Whether an old disk still exists is the operator's word. */

import { heightsOf } from '@quorumsign/home';
import { releaseOf, serviceOf } from '../../file/schema.js';
import { fitnessProblems, lockedOut } from '../../plan/fitness.js';
import { isLinked } from '../../plan/quorum.js';
import { downgradeProblem } from '../../plan/refusals.js';
import type { Observed, Seen } from '../../plan/types.js';
import type { Flags, Survey } from './types.js';

export const BY_HAND = 'docs/separate-administrators.md#a-recovery';
export const PODS = 'docs/kubernetes.md#too-many-volumes-are-lost';
type Situation = Pick<Survey, 'wanted' | 'observed' | 'flags'>;

export function canSign({ seen }: Observed): boolean {
  return seen.some(({ status }) => status?.ready);
}

/**
 * Snapshots that were started together look like a healthy cluster. The operator's word tells them apart: a
 * cosigner that runs from a copy, and would sign at or below the floor, has not been recovered.
 */
export function signsSafely({ wanted, observed, flags }: Situation): boolean {
  const floors = heightsOf(flags.floor, wanted);
  const chains = observed.seen.flatMap(({ name, status }) =>
    status?.ready && flags.restored.includes(name) ? status.chains : [],
  );
  return (
    canSign(observed) &&
    chains.every(({ chainId, height, pause }) => pause || BigInt(height ?? 0) >= (floors.get(chainId) ?? 0n))
  );
}

export function namedIn({ lost, destroyed, restored }: Flags): string[] {
  return [...new Set([...lost, ...destroyed, ...restored])];
}

/** A rehearsal takes each named disk for lost, unless the day has come and some are. */
export function isPretended({ observed, flags }: Situation): boolean {
  return flags.rehearse === true && (canSign(observed) || observed.seen.every(({ hasStore }) => hasStore));
}

export function emptyMachines(situation: Situation): Seen[] {
  const pretended = isPretended(situation) ? namedIn(situation.flags) : [];
  return situation.observed.seen.filter((each) => pretended.includes(each.name) || !(hasHome(each) || each.hasStore));
}

/** The homes that take part as they are. */
export function keptHomes(situation: Situation): Seen[] {
  const { observed, flags } = situation;
  const empty = emptyMachines(situation);
  return observed.seen.filter((each) => hasHome(each) && !empty.includes(each) && !flags.lost.includes(each.name));
}

/** Without a program that can report, any file may be a key share. */
function hasHome({ isRead, hasShares, probe }: Seen): boolean {
  return isRead ? hasShares : probe?.has.files === true;
}

/** @param members - of the epoch whose shares are used */
export function* machineProblems(situation: Situation, members: readonly string[]): Generator<string> {
  const { wanted, observed, flags } = situation;
  const [kept, empty] = [keptHomes(situation), emptyMachines(situation)];
  for (const name of members.filter((each) => kept.every((home) => home.name !== each))) {
    const isEmpty = empty.some((each) => each.name === name);
    const runs = observed.seen.some(({ status }) => isLinked(status, name));
    if (runs && !isPretended(situation) && (isEmpty || flags.destroyed.includes(name)))
      yield `${name} still runs: another cosigner is connected with it. Its disk is not lost, so correct its entry`;
    if (namedIn(flags).includes(name)) continue;
    yield isEmpty
      ? `The machine of ${name} is empty. Check its mounts. Then give --destroyed ${name} if every old disk of it is destroyed or wiped, otherwise --restored ${name}`
      : `${name} cannot take part, and its disk may still exist. Bring it back, or give --lost ${name}`;
  }
  for (const machine of kept) {
    const { name, entry, isRead } = machine;
    yield* [lockedOut(machine) ?? [], downgradeProblem(wanted, machine) ?? []].flat();
    if (!isRead && releaseOf(wanted, entry) === undefined)
      yield `${name} has no Quorumsign service. Set release to the path of an archive`;
  }
  for (const { name, entry, status } of flags.rehearse ? [] : observed.seen)
    if (status !== undefined && serviceOf(entry) === 'operator')
      yield `${name} runs, and not as the service of cluster apply. Stop it yourself`;
}

/** A pod that cannot be reached may run on. It then counts among the machines that could still sign, so it needs `lost`. */
export function* podProblems({
  observed,
  flags,
  pods,
}: Pick<Survey, 'observed' | 'flags' | 'pods'>): Generator<string> {
  const unpaused: string[] = [];
  for (const { name, isPaused, problem } of pods) {
    const isAway = observed.away.some((each) => each.name === name);
    const runs = observed.seen.some((each) => each.name === name && each.status);
    if (isAway && (problem !== undefined || (flags.lost.includes(name) && !flags.destroyed.includes(name)))) continue;
    if (problem !== undefined) yield `kubectl does not show whether the pod of ${name} is paused: ${problem}`;
    else if (runs || !isPaused) unpaused.push(name);
  }
  if (unpaused.length > 0)
    yield `Kubernetes runs ${unpaused.join(', ')}, or may start that at any moment. Name each in cosigners.paused, run helm upgrade, and delete its pod: ${PODS}`;
}

/** Why no backup can be restored on an empty machine. */
export function restoreProblems({ wanted, missingArchives, caProblem, ...rest }: Survey, machine: Seen): string[] {
  const { name, entry, probe } = machine;
  const release = releaseOf(wanted, entry);
  if (serviceOf(entry) === 'helm') return [];
  if (serviceOf(entry) === 'operator')
    return [`${name} is no machine with systemd. Restore its backup by hand: ${BY_HAND}`];
  const { certificateProblem } = rest.backups.find((each) => each.name === name) ?? {};
  if (caProblem !== undefined && certificateProblem !== undefined)
    return [`${name} is not restored, because it needs a new certificate: ${certificateProblem}. ${caProblem}`];
  const isNew = isPretended({ wanted, ...rest }) || !(probe?.has.user && (probe.has.release || release === undefined));
  if (isNew && release === undefined)
    return [`To restore ${name}, set release to the archive of this command's release`];
  if (isNew && release !== undefined && missingArchives.includes(release.archive))
    return [`The release ${release.archive} is missing, and a new machine needs it`];
  return [...fitnessProblems(wanted, machine)];
}
