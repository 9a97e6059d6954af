/** Chooses the backups whose key shares fit together, and with those of the homes that are left. */

import { type HomeKnowledge, planRecovery, type RecoveryDeps } from '@quorumsign/core';
import { OLD_BACKUPS } from '@quorumsign/home';
import { serviceOf } from '../../file/schema.js';
import { BY_HAND, emptyMachines, isPretended, keptHomes, restoreProblems } from './machines.js';
import type { Backup, Findings, Survey } from './types.js';

/** @param homes - undefined if one of them tells nothing */
export function chooseBackups(
  survey: Survey,
  homes: readonly HomeKnowledge[] | undefined,
  { faults, refusals, warnings }: Findings,
  deps: RecoveryDeps,
): Backup[] {
  const { observed, flags, newestEpoch } = survey;
  const usable = emptyMachines(survey).flatMap((machine) => {
    const backup = survey.backups.find(({ name }) => name === machine.name);
    if (backup === undefined) return [];
    const isByHand = isPretended(survey) && serviceOf(machine.entry) === 'operator';
    if (isByHand) warnings.push(`The backup of ${machine.name} opens. On the day, you restore it by hand: ${BY_HAND}`);
    const problems = isByHand ? [] : restoreProblems(survey, machine);
    const address = backup.members.find(({ name }) => name === machine.name)?.address;
    if (address !== undefined && address !== machine.entry.address)
      problems.push(
        `${machine.name} has the address ${address}, and keeps it. Leave that in the file, and give the new one under peers in the settings`,
      );
    faults.push(...problems);
    return problems.length === 0 ? backup : [];
  });
  const newest = Math.max(newestEpoch, ...observed.seen.map(({ epoch }) => epoch?.number ?? 0));
  const takers = homes && takersAmong([...homes, ...usable.map(({ knowledge }) => knowledge)], survey, deps);
  const chosen = usable.filter(({ name, epoch }) => takers?.includes(name) ?? epoch === newest);
  for (const { name, file, epoch } of usable.filter((each) => !chosen.includes(each)))
    faults.push(
      `${name} is not restored: ${file} ${epoch < newest ? `is of epoch ${epoch}, and the cluster has reached epoch ${newest}` : 'lacks a key share that fits those of the others'}`,
    );
  // The Secret with its first key shares fills the empty volume of a pod, as a backup of that epoch would.
  const filled = keptHomes(survey)
    .filter(({ name, entry, hasStore }) => takers?.includes(name) && serviceOf(entry) === 'helm' && !hasStore)
    .map(({ name }) => {
      const sets = survey.told.get(name)?.knowledge.shareSets ?? [];
      return {
        name,
        epoch: Math.max(0, ...sets.flatMap(({ epoch, chains }) => (chains.length > 0 ? epoch.number : []))),
      };
    });
  const copies = [...chosen, ...filled];
  // An interrupted recovery has begun a new epoch with the same shares. Then a home of that epoch takes part.
  const reached = Math.max(
    ...copies.map(({ epoch }) => epoch),
    ...keptHomes(survey).map(({ name, epoch }) => (takers?.includes(name) && epoch?.number) || 0),
  );
  if (copies.length > 0 && reached < newest && !flags.olderShares)
    refusals.push(
      `The backups of ${copies.map(({ name }) => name).join(', ')} are of epoch ${reached}, and the cluster has reached epoch ${newest}. Its machines could still sign. Bring newer backups, or follow ${OLD_BACKUPS}`,
    );
  if (isPretended(survey)) faults.push(...staleBackups(survey));
  return chosen;
}

/** Only asks which shares fit. So it passes over the disks, which the forecast judges by the operator's word. */
function takersAmong(
  homes: readonly HomeKnowledge[],
  { flags }: Survey,
  deps: RecoveryDeps,
): readonly string[] | undefined {
  if (homes.length === 0) return undefined;
  const destroyed = homes
    .flatMap(({ shareSets }) => shareSets.filter(({ chains }) => chains.length > 0))
    .flatMap(({ members }) => members.map(({ name }) => name));
  const answers = { heights: new Map(), lost: [], restored: [], destroyed, epoch: flags.epoch, olderShares: true };
  const outcome = planRecovery({ homes, answers }, deps);
  return outcome.kind === 'asks' ? outcome.draft.takers : undefined;
}

function staleBackups({ observed, wanted }: Survey): string[] {
  return observed.seen.flatMap(({ name, backup }) =>
    backup === undefined || wanted.fetched.some(({ cosigner, content }) => cosigner === name && content === backup)
      ? []
      : `The home of ${name} has changed since its last backup. Run quorumsign cluster apply`,
  );
}
