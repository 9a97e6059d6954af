/**
 * From the file and the machines' answers to the steps between them. The planner is pure.
 *
 * The first step is safe on exactly what was observed. The later ones are a forecast for the operator:
 * the runner observes and plans again before it takes them. So a killed run needs no journal.
 */

import { restartRank } from '@quorumsign/daemon/status';
import { safetyMarginWarning } from '@quorumsign/home';
import { serviceOf, type Wanted } from '../file/schema.js';
import { lastApplyOf, refuseGoingBack } from './edits.js';
import { newChainProblems } from './endpoints.js';
import { fitnessProblems, isLost, planCredential } from './fitness.js';
import { acceptHome, awaitsFirstHome, lacksBackupKey, planNewCluster, planPin, startStep } from './homes.js';
import { planLeftBehind } from './horcrux.js';
import { acceptShares, keysThen, planDelivered, planGenerated, planKeys, planOtherKeys } from './keys.js';
import { planMembers } from './members.js';
import { planNotify } from './notify.js';
import { GIVE_PASSPHRASE, planMissingKeys, planSeal } from './offline.js';
import { planOnCall } from './on-call.js';
import { awaitedOfAll, statusesOf, wouldResume } from './quorum.js';
import { homeProblems, identityProblems, settingsProblems, standbyProblems } from './refusals.js';
import { type Draft, type Epoch, isPlanned, type Observed, type Plan, type PlanOptions, type Seen } from './types.js';
import {
  notDestroyedText,
  planBackup,
  planCertificate,
  planInstall,
  planRemovals,
  planSettings,
  planStillSigned,
  planUpgrade,
  runningThen,
} from './upkeep.js';

export function plan(wanted: Wanted, observed: Observed, options: PlanOptions): Plan {
  const isMeant = ({ name }: { name: string }): boolean => !options.only?.length || options.only.includes(name);
  const [seen, away] = [observed.seen.filter(isMeant), observed.away.filter(isMeant)];
  const absent = wanted.cosigners.map(({ name }) => name).filter((name) => seen.every((each) => each.name !== name));
  const refusals = [
    ...observed.unreadable.filter(isMeant).map(({ name, reason }) => `${name}: ${reason}`),
    ...identityProblems(wanted, seen),
    ...settingsProblems(wanted),
    ...seen.flatMap((machine) => [...fitnessProblems(wanted, machine)]),
  ];
  if (refusals.length === 0) refusals.push(...homeProblems(wanted, seen), ...standbyProblems(wanted, seen));
  const draft: Draft = {
    wanted: {
      ...wanted,
      hasClearShares: seen.flatMap(({ name, hasStore, isEncrypted }) => (hasStore && !isEncrypted ? name : [])),
    },
    seen,
    absent,
    options,
    away,
    refusals,
    steps: [],
    later: [],
    notes: [],
    otherKeys: [],
  };
  if (refusals.length === 0 && seen.length > 0) planSteps(draft);
  planSeal(draft);
  refuseGoingBack(draft);
  const known = { away, lastApply: lastApplyOf(seen) };
  if (refusals.length > 0) return { steps: [], refusals: [...new Set(refusals)], ...known, later: [], notes: [] };
  const { steps, later, notes, otherKeys } = draft;
  return { steps, refusals, ...known, later: [...new Set(later)], notes: [...new Set(notes)], otherKeys };
}

function planSteps(draft: Draft): void {
  const { wanted, seen, steps, notes } = draft;
  for (const machine of seen) planCredential(draft, machine);
  for (const machine of seen) planInstall(draft, machine);
  const halfDone = seen.filter(({ delivery }) => delivery?.isAccepted);
  steps.push(...halfDone.map(({ name, hasStore }) => (hasStore ? acceptShares(name) : acceptHome(name))));
  if (halfDone.length > 0 || seen.some(({ isRead, probe }) => !isRead && probe?.has.files)) {
    notes.push('What else differs is not known yet. A second plan follows after these steps');
    return;
  }
  for (const { name } of seen.filter((each) => lacksBackupKey(draft, each)))
    if (draft.options.isLocked)
      draft.later.push(`The offline passphrase is needed for backup keys. ${GIVE_PASSPHRASE}`);
    else steps.push({ kind: 'backup-key', name, text: `make its backup key, in ${wanted.offline}/ on this computer` });
  const [newest] = seen.toSorted((a, b) => (b.epoch?.number ?? 0) - (a.epoch?.number ?? 0));
  if (newest?.epoch !== undefined) planCluster(draft, newest, newest.epoch);
  else if (seen.some(({ hasStore }) => hasStore))
    draft.later.push('Only newcomers have answered. A member has to take part');
  else {
    planNewCluster(draft);
    notes.push(...[safetyMarginWarning(wanted.threshold, seen.length) ?? []].flat());
  }
  for (const machine of seen) planNotify(draft, machine);
  for (const machine of seen) planOnCall(draft, machine);
  planGenerated(draft);
  planOtherKeys(draft);
  planLeftBehind(draft);
  for (const machine of seen) planStillSigned(draft, machine);
  for (const machine of seen) planBackup(draft, machine);
  draft.later.push(...seen.flatMap((machine) => notDestroyedText(machine) ?? []));
  for (const { name, status } of seen)
    for (const { chainId } of status?.badChains ?? [])
      draft.later.push(`${name} cannot use its entry of ${JSON.stringify(chainId)}. quorumsign doctor says why`);
}

function planCluster(draft: Draft, newest: Seen, epoch: Epoch): void {
  const { wanted, seen, steps, later } = draft;
  const unfinished = seen.filter((each) => awaitsFirstHome(each, newest));
  steps.push(...unfinished.map(({ name }) => acceptHome(name)));
  planPin(draft);
  planMissingKeys(draft);
  planDelivered(draft, epoch);
  const members = seen.filter((each) => each.epoch !== undefined);
  draft.refusals.push(
    ...newChainProblems(
      wanted,
      members.flatMap(({ settings }) => settings ?? []),
    ),
  );
  for (const machine of members.filter(({ status }) => status === undefined)) planStart(draft, machine, epoch);
  steps.push(...unfinished.map(({ name }) => startStep(name)));
  const homeless = seen.filter((each) => !members.includes(each) && !unfinished.includes(each));
  if (!planMembers(draft, epoch, homeless)) {
    later.push('Releases, settings and certificates are looked at when the members have changed');
    return;
  }
  const statuses = statusesOf(seen);
  const running = members
    .flatMap((machine) => (machine.status ? { machine, rank: restartRank(machine.name, statuses) } : []))
    .sort((a, b) => a.rank - b.rank)
    .map(({ machine }) => machine);
  // Only the file's release is sure to know the file's settings.
  const upgraded = running.filter((machine) => planUpgrade(draft, machine));
  const names = runningThen(draft);
  const isWhole = names.length === wanted.cosigners.length;
  const keysOf = planKeys(draft, epoch, isWhole && draft.absent.length === 0);
  for (const machine of running)
    if (upgraded.includes(machine)) planSettings(draft, machine, keysOf(machine));
    else planRemovals(draft, machine);
  for (const machine of running) planCertificate(draft, machine);
  const waitsFor = isWhole ? awaitedOfAll(draft, names) : undefined;
  if (waitsFor !== undefined) steps.push({ kind: 'wait', name: '', text: '', waitsFor });
}

/** Its settings or its certificate may be why it does not run, so they come first. */
function planStart(draft: Draft, machine: Seen, epoch: Epoch): void {
  const { name, entry } = machine;
  planSettings(draft, machine, keysThen(draft, machine));
  planCertificate(draft, machine);
  if (isLost(machine) && !isPlanned(draft, name, 'new-secret')) return;
  const behind =
    machine.epoch?.number === epoch.number
      ? ''
      : `. Its home is of epoch ${machine.epoch?.number}, and not ${epoch.number}. If it exits again, do what its log says`;
  if (serviceOf(entry) !== 'systemd') draft.later.push(`${name} does not run. Start it yourself${behind}`);
  else if (!wouldResume(draft, machine, epoch)) draft.steps.push(startStep(name));
  else
    draft.later.push(
      `${name} is stopped, and its start could make the cluster sign again. If no other signer has the key, start its service yourself`,
    );
}
