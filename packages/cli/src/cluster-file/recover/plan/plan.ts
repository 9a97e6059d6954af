/** From the machines, the backups and the operator's word to the one plan of a recovery. It is pure. */

import type { HomeKnowledge, RecoveryDeps } from '@quorumsign/core';
import { releaseOf, serviceOf, type Wanted } from '../../file/schema.js';
import type { Seen } from '../../plan/types.js';
import { leftToOperator, NEW_CA } from './afterwards.js';
import { withBackedUpRecords } from './backed-up-records.js';
import { forecastOf } from './forecast.js';
import { emptyMachines, isPretended, keptHomes, machineProblems, podProblems } from './machines.js';
import { chooseBackups } from './restores.js';
import type { Findings, Flags, RecoverPlan, Survey } from './types.js';

/** @throws Problem `USAGE` for a malformed flag */
export function planRecover(survey: Survey, deps: RecoveryDeps): RecoverPlan {
  const { wanted, observed, told, caProblem } = survey;
  const found: Findings = {
    refusals: [...podProblems(survey), ...survey.homeProblems],
    faults: [...survey.backupProblems],
    unchecked: [],
    warnings: [],
  };
  const kept = keptHomes(survey);
  const known = knowledgeOfHomes(survey, found);
  const restores = chooseBackups(survey, known, found, deps);
  const live = (name: string): number => [...(told.get(name)?.shown.values() ?? [])].filter(({ tip }) => tip).length;
  const attendees = [...kept, ...restores].map(({ name }) => name).sort((a, b) => live(b) - live(a));
  const homes = known && [...known, ...restores.map(({ knowledge }) => knowledge)];
  const epochs = [
    ...kept.flatMap(({ epoch }) => epoch ?? []),
    ...(homes ?? []).flatMap(({ shareSets }) => shareSets.findLast(({ chains }) => chains.length > 0) ?? []),
  ];
  const members = epochs.length === 0 ? wanted.cosigners : epochs.flatMap((each) => each.members);
  found.refusals.push(
    ...machineProblems(
      survey,
      members.map(({ name }) => name),
    ),
  );
  const telling = [...kept.flatMap(({ name }) => told.get(name) ?? []), ...restores].map(({ knowledge }) => knowledge);
  const flags = withBackedUpRecords(survey, flagsFor(survey.flags, attendees), telling, found);
  const needed = Math.min(wanted.threshold, ...epochs.map(({ threshold }) => threshold));
  const isEnough = attendees.length >= needed;
  if (!isEnough)
    found.refusals.push(
      `${needed} cosigners must take part, and ${attendees.length === 0 ? 'none' : `only ${attendees.join(', ')}`} can. Each other one needs an empty machine, a fitting backup and its key, and no --lost${flags.dryRun ? '. --dry-run restores nothing, so use --rehearse' : ''}`,
    );
  const shown = told.get(attendees[0] ?? '')?.shown;
  const forecast = homes && isEnough ? forecastOf(survey, { homes, restores, flags, shown }, found, deps) : undefined;
  if (caProblem !== undefined) found.faults.push(`${caProblem}. A recovery works without the CA. ${NEW_CA}`);
  found.unchecked.unshift(...doubtsOfDisks(survey));
  if (isPretended(survey))
    for (const { name } of [...observed.away, ...observed.unreadable].filter(
      (each) => !survey.flags.lost.includes(each.name),
    ))
      found.faults.push(`${name} does not answer, so its backup was not compared with its home`);
  // A service may run without an answer, or be about to start again.
  const stops = observed.seen
    .filter(
      ({ name, entry, status, isRead, probe }) =>
        serviceOf(entry) === 'systemd' &&
        (status || (attendees.includes(name) && (isRead || probe?.has.release || probe?.has.files))),
    )
    .map(({ name }) => name);
  const renewed = wanted.cosigners.flatMap(({ name, kubectl }) =>
    caProblem === undefined && !kubectl && restores.some((each) => each.name === name) ? name : [],
  );
  const later = leftToOperator(survey, forecast ?? { takers: attendees, leftOut: [] });
  const { refusals, faults, unchecked, warnings } = found;
  const plan = {
    ...{ attendees, restores, renewed, stops, flags, forecast, later, unchecked },
    ...{ refusals: [...new Set(refusals)], faults: [...new Set(faults)], warnings: [...new Set(warnings)] },
  };
  return refusals.length > 0 ? { ...plan, steps: [], later: [] } : { ...plan, steps: stepsOf(survey, plan) };
}

export function needsInstall(wanted: Wanted, { entry, probe }: Seen): boolean {
  return releaseOf(wanted, entry) !== undefined && !(probe?.has.release && probe.has.user);
}

/** @returns undefined if a home tells nothing */
function knowledgeOfHomes(survey: Survey, found: Findings): HomeKnowledge[] | undefined {
  const kept = keptHomes(survey);
  const homes = kept.flatMap(({ name, status }) => {
    const told = survey.told.get(name);
    if (told === undefined) return [];
    found.warnings.push(...told.warnings);
    // Stores that sign are read at different moments, so the first would look like a snapshot.
    const stores = told.knowledge.stores.map((store) => (status?.ready ? { ...store, remembered: [] } : store));
    return { ...told.knowledge, stores };
  });
  return homes.length === kept.length ? homes : undefined;
}

/** The machine that leads waits for each name in `restored`, and for none in `lost`. No name is added to `destroyed`. */
function flagsFor(flags: Flags, attendees: readonly string[]): Flags {
  return {
    ...flags,
    restored: attendees.filter((name) => [...flags.restored, ...flags.destroyed].includes(name)),
    lost: [...new Set([...flags.lost, ...flags.restored.filter((name) => !attendees.includes(name))])],
  };
}

function doubtsOfDisks({ flags, observed }: Survey): string[] {
  return flags.destroyed.map((name) =>
    observed.seen.some((each) => each.name === name)
      ? `Only you know that every old disk of ${name} is destroyed, with its snapshots.`
      : `${name} DOES NOT ANSWER, and only you know that its disks are destroyed. A machine that you cannot reach is not.`,
  );
}

function stepsOf(survey: Survey, plan: Omit<RecoverPlan, 'steps'>): RecoverPlan['steps'] {
  const { wanted, observed } = survey;
  const { attendees, restores, renewed, stops, forecast, later } = plan;
  const takers = forecast?.takers ?? attendees;
  const empty = emptyMachines(survey);
  const each = (names: readonly string[], text: string) =>
    names.length === 0 ? [] : [{ name: names.join(', '), text }];
  const where = (test: (machine: Seen) => unknown): string[] => observed.seen.filter(test).map(({ name }) => name);
  const isNew = (machine: Seen): boolean =>
    needsInstall(wanted, machine) ||
    (isPretended(survey) && empty.includes(machine) && serviceOf(machine.entry) === 'systemd');
  const names = wanted.cosigners.map(({ name }) => name);
  return [
    ...each(
      where((machine) => stops.includes(machine.name) && machine.status && !empty.includes(machine)),
      'stop the service',
    ),
    ...each(
      where((machine) => attendees.includes(machine.name) && isNew(machine)),
      'install the release',
    ),
    ...restores.map(({ name, file }) => ({
      name,
      text: `restore ${file}${renewed.includes(name) ? ', with a new certificate' : ''}`,
    })),
    ...each(takers, 'make a new store'),
    ...each(
      where(({ name, entry }) => takers.includes(name) && serviceOf(entry) === 'systemd'),
      'START THE SERVICE, and sign',
    ),
    ...(later.length > 0
      ? []
      : each(
          names.filter((name) => !takers.includes(name)),
          'make a new home',
        )),
    ...(later.length > 0 ? [] : each(names, `get new key shares, as a ${wanted.threshold}-of-${names.length} cluster`)),
    ...each(later.length > 0 ? takers : names, 'fetch and check a backup'),
  ];
}
