/**
 * Plans a change of the members (docs/members.md). Leaving a member out of the
 * file never removes it, because an old file leaves out every newer one.
 */

import { leavers, serviceOf, type Wanted } from '../file/schema.js';
import { plainEndpoints } from './endpoints.js';
import { lacksBackupKey, planSecrets, startStep } from './homes.js';
import { GIVE_PASSPHRASE } from './offline.js';
import { awaitedLinks, hasWholeQuorum, isLinked } from './quorum.js';
import { GONE_WITH_CA, hasIssued } from './replacement.js';
import { firstSettings, isSame } from './settings.js';
import type { Change, Draft, Epoch, MemberChange, Seen } from './types.js';
import { neverMet, otherChangeText, planOpenings, planWithdrawals } from './unfinished.js';
import { planSettings } from './upkeep.js';

const BY_HAND = 'docs/separate-administrators.md#members';
type Difference = Omit<MemberChange, 'known' | 'proposer'>;

/** A machine has made the change, so it counts only if it does exactly what the file asks for. */
export function isWantedChange(wanted: Wanted, { from, add, renew }: Difference, { change }: Change): boolean {
  const fits = wanted.cosigners.every(({ name, address }) => {
    const member = change.members.find((each) => each.name === name);
    const before = from.members.find(({ identifier }) => identifier === member?.identifier);
    if (![...add, ...renew].includes(name)) return before?.name === name;
    return before === undefined && member?.address === address;
  });
  const found = [change.cluster, Buffer.from(change.from).toString('hex'), change.threshold, change.members.length];
  return fits && isSame(found, [wanted.cluster, from.name, wanted.threshold, wanted.cosigners.length]);
}

/**
 * @param homeless - the machines that are in no epoch, and get no first home
 * @returns whether the cluster has the file's members when these steps are done
 */
export function planMembers(draft: Draft, from: Epoch, homeless: readonly Seen[]): boolean {
  const { wanted, seen, absent, steps, later } = draft;
  const [names, current] = [wanted.cosigners.map(({ name }) => name), from.members.map(({ name }) => name)];
  // Its change has happened already, and it follows by itself.
  const isLate = ({ admitted }: Seen): boolean => from.name !== '' && admitted?.id.startsWith(from.name) === true;
  const newcomers = homeless.filter((each) => !isLate(each));
  const add = names.filter((name) => !current.includes(name));
  const remove = current.filter((name) => !names.includes(name));
  const renew = newcomers.map(({ name }) => name).filter((name) => current.includes(name));
  const difference: Difference = { from, add, remove, renew };
  draft.refusals.push(...problems(draft, difference, newcomers));
  planStarts(draft, homeless.filter(isLate));
  const stayers = seen.filter((each) => !newcomers.includes(each));
  const approvers = stayers.filter(({ underWay }) => underWay && underWay.change.epoch > from.number);
  if (add.length + remove.length + renew.length === 0 && wanted.threshold === from.threshold) {
    for (const machine of stayers) planLateApproval(draft, machine, from);
    return planHalfApproved(draft, difference, approvers);
  }
  const empty = newcomers.filter(({ hasStore }) => !hasStore);
  const wayOut = neverMet(draft, stayers, [...remove, ...renew]);
  if (wayOut !== undefined) later.push(wayOut);
  if (wayOut !== undefined || awaitsRenewal(draft, renew, empty) || planWithdrawals(draft, approvers, empty))
    return false;
  const known = knownChange(draft, difference, { stayers, newcomers });
  for (const { name, underWay } of approvers)
    if (underWay?.id !== known?.id) draft.refusals.push(otherChangeText(name));
  for (const { name, admitted } of newcomers)
    if (admitted !== undefined && admitted.id !== known?.id)
      draft.refusals.push(
        hasWholeQuorum(seen) && stayers.every(({ underWay }) => underWay?.id !== admitted.id)
          ? `The home of ${name} is for another change. If no cosigner has approved that one, stop ${name} and empty its home`
          : `The home of ${name} is for another change, which may need it. Keep it, and see quorumsign members show on each member`,
      );
  if (approvers.length === 0 && planOpenings(draft, stayers)) return false;
  const proposer = stayers.find(({ status }) => status !== undefined);
  const missing = [
    ...draft.away.map(({ name }) => name),
    ...(known ? [] : add.filter((name) => absent.includes(name))),
  ];
  if (proposer === undefined || missing.length > 0) {
    later.push(`The members change when ${missing.join(', ') || 'a running member'} can take part`);
    return false;
  }
  const needsKeys = (machine: Seen): boolean =>
    serviceOf(machine.entry) !== 'helm' && (wanted.caKey?.isSealed || lacksBackupKey(draft, machine));
  if (draft.options.isLocked && empty.some(needsKeys)) {
    later.push(`The offline passphrase is needed for a new home. ${GIVE_PASSPHRASE}`);
    return false;
  }
  const change: MemberChange = { ...difference, known, proposer: proposer.name };
  const waitsFor = known ? undefined : awaitedStayers(draft, from, stayers);
  planNewcomers(draft, { change, proposer, waitsFor }, empty);
  const isStarted = planStarts(draft, newcomers);
  const text = approvalText(draft, difference);
  for (const { name, underWay } of stayers)
    if (known === undefined || underWay?.id !== known.id) steps.push({ kind: 'approve', name, text, change, waitsFor });
  for (const name of [...remove, ...renew])
    draft.notes.push(
      `Destroy the old disk of ${name} when the members have changed, and quorumsign keys show names every key on each. It may still have a key share`,
    );
  for (const name of renew)
    draft.notes.push(`The old certificate of ${name} counts until you run quorumsign cluster replace-secrets`);
  if (absent.length > 0) later.push(`The members change when the change is approved on ${absent.join(', ')} too`);
  if (absent.length > 0 || !isStarted) return false;
  steps.push({ kind: 'wait', name: '', text: '', waitsFor: 'the change of epoch to end' });
  return true;
}

function approvalText({ wanted }: Draft, { add, renew, remove }: Difference): string {
  const words = Object.entries({ add, renew, remove }).flatMap(([verb, list]) => list.map((name) => `${verb} ${name}`));
  return [`approve new key shares for a ${wanted.threshold}-of-${wanted.cosigners.length} cluster`, ...words].join(
    ', ',
  );
}

/** In a large cluster, an epoch can begin before its last member has approved it. That one follows only with its own yes. */
function planLateApproval(draft: Draft, machine: Seen, newest: Epoch): void {
  const { wanted, seen, options, steps } = draft;
  const { name, epoch: from, status, underWay } = machine;
  const known = seen.find((each) => each.underWay?.change.epoch === newest.number)?.underWay;
  if (!known || !from || !status || from.number >= newest.number || underWay) return;
  const [names, before] = [wanted.cosigners, from.members].map((list) => list.map((each) => each.name));
  const without = (all: string[] = [], others: string[] = []): string[] => all.filter((each) => !others.includes(each));
  const difference = { from, add: without(names, before), remove: without(before, names), renew: options.renew ?? [] };
  if (!isWantedChange(wanted, difference, known)) return;
  const change = { ...difference, known, proposer: name };
  steps.push({ kind: 'approve', name, text: approvalText(draft, difference), change });
}

/**
 * The certificate on a lost disk stays valid for its name, and could take the new key share. Only the operator knows
 * where that disk is. A pod copies its certificate to its volume too.
 */
function awaitsRenewal({ options, later }: Draft, renew: readonly string[], empty: readonly Seen[]): boolean {
  const awaited = empty.filter(
    ({ name, entry }) => renew.includes(name) && serviceOf(entry) !== 'operator' && !options.renew?.includes(name),
  );
  for (const { name } of awaited)
    later.push(
      `The machine of ${name} is empty. Check its mounts. If nobody else can have its old disk, add --renew=${name}. Otherwise give its entry a new name and address, and replaces: ${name}`,
    );
  return awaited.length > 0;
}

function knownChange(
  { wanted }: Draft,
  difference: Difference,
  { stayers, newcomers }: Readonly<Record<'stayers' | 'newcomers', readonly Seen[]>>,
): Change | undefined {
  const empty = newcomers.filter(({ hasStore }) => !hasStore);
  // A change admits a newcomer only once. So none that may have been approved is used again for an empty machine.
  const isSpent = ({ id }: Change): boolean =>
    empty.length > 0 && stayers.some(({ changes }) => changes?.change?.id === id);
  // A key may have come or gone since it was proposed.
  const hasTheKeys = ({ change }: Change): boolean =>
    stayers.every(
      ({ loaded, epoch }) =>
        loaded === undefined ||
        epoch?.number !== difference.from.number ||
        isSame(loaded.keyIds.toSorted(), change.chains.map(({ chainId }) => chainId).sort()),
    );
  return [
    ...newcomers.flatMap(({ admitted }) => admitted ?? []),
    ...stayers.flatMap(({ underWay }) => underWay ?? []),
    ...(empty.length > 0 ? [] : stayers.flatMap(({ proposals }) => proposals.toReversed())),
  ].find((each) => isWantedChange(wanted, difference, each) && !isSpent(each) && hasTheKeys(each));
}

/** The last change never ends if one of its members is lost. It is enough that all who stay have followed it. */
function awaitedStayers(draft: Draft, from: Epoch, stayers: readonly Seen[]): string | undefined {
  const behind = stayers.find(({ epoch }) => epoch?.number !== from.number);
  const names = stayers.map(({ name }) => name);
  return awaitedLinks(draft, names) ?? (behind && `${behind.name} to reach epoch ${from.number}`);
}

/**
 * The file asks for no change, but one may wait for approvals that nobody will give. A scheduled refresh
 * gives up by itself. @returns as `planMembers`
 */
function planHalfApproved(draft: Draft, difference: Difference, approvers: readonly Seen[]): boolean {
  const { wanted, seen, absent, steps, later } = draft;
  const [{ name: proposer = '', underWay: known } = {}] = approvers;
  const others = seen.filter(({ underWay }) => underWay?.id !== known?.id);
  if (known === undefined || known.change.scheduled || absent.length > 0) return true;
  // A withdrawal is an operator's no.
  const isFree = ({ underWay, changes }: Seen): boolean => !underWay && changes?.change?.id !== known.id;
  if (!isWantedChange(wanted, difference, known) || !others.every(isFree)) {
    later.push(...approvers.map(({ name }) => otherChangeText(name)));
    return false;
  }
  const change = { ...difference, known, proposer };
  for (const { name } of others) steps.push({ kind: 'approve', name, text: 'approve the unfinished refresh', change });
  steps.push({ kind: 'wait', name: '', text: '', waitsFor: 'the change of epoch to end' });
  return true;
}

function planNewcomers(
  draft: Draft,
  { change, proposer, waitsFor }: { change: MemberChange; proposer: Seen; waitsFor: string | undefined },
  empty: readonly Seen[],
): void {
  const { wanted, steps, refusals } = draft;
  const isPod = ({ entry }: Seen): boolean => serviceOf(entry) === 'helm';
  const isClear = draft.seen.every(({ epoch, isEncrypted }) => epoch === undefined || !isEncrypted);
  planSecrets(
    draft,
    empty.filter((each) => !(isPod(each) && isClear)),
  );
  if (wanted.caKey === undefined && !empty.every(isPod))
    refusals.push(
      `A new cosigner needs a certificate. Bring the cluster's CA back to ${wanted.offline}/ca, or see ${GONE_WITH_CA}`,
    );
  // A replacement of the secrets may have been cut short, and a new home trusts only the new CA.
  for (const machine of wanted.offlineCa && !empty.every(isPod) ? draft.seen : [])
    if (machine.epoch && machine.certificate && !isPod(machine) && !hasIssued(wanted.offlineCa ?? '', machine))
      steps.push({ kind: 'certificate', name: machine.name, text: 'take a certificate of the new CA' });
  // Nothing else is taken from the proposer, which may be compromised. Its endpoints count if the file has none.
  const chains = (proposer.settings?.chains ?? []).map(({ chainId, floor, standBy, rpc }) => ({
    chainId,
    floor,
    standBy,
    rpc: plainEndpoints(rpc),
  }));
  const listed = wanted.chains.filter(({ chainId }) => chains.some((each) => each.chainId === chainId));
  for (const { name, entry } of empty) {
    if (serviceOf(entry) === 'operator')
      refusals.push(
        `${entry.home} of ${name} is empty. Correct the path, or make its home with members change ${change.add.includes(name) ? '--add' : '--renew'} and the --home of a running cosigner: ${BY_HAND}`,
      );
    const settings = firstSettings({ ...wanted, chains: listed }, entry, [], chains);
    const text = `make its home, as ${change.add.includes(name) ? 'a new member' : 'a member that has lost its disk'}`;
    steps.push({ kind: 'admit', name, text, change, settings, waitsFor });
  }
}

/** @returns whether all of them run afterwards */
function planStarts(draft: Draft, machines: readonly Seen[]): boolean {
  const { wanted, steps, later } = draft;
  const stopped = machines.filter(({ status }) => status === undefined);
  for (const machine of stopped) {
    const { name, entry, settings } = machine;
    // Its settings may be why it does not run. New chains come when it is a member.
    const chains = wanted.chains.filter(({ chainId }) => settings?.chains.some((each) => each.chainId === chainId));
    if (serviceOf(entry) !== 'helm') planSettings({ ...draft, wanted: { ...wanted, chains } }, machine, []);
    if (serviceOf(entry) === 'systemd') steps.push(startStep(name));
    else later.push(`Start ${name}${entry.kubectl ? ': take it off the paused cosigners, and run helm upgrade' : ''}`);
  }
  return stopped.every(({ entry }) => serviceOf(entry) === 'systemd');
}

function* problems(draft: Draft, difference: Difference, newcomers: readonly Seen[]): Generator<string> {
  const { wanted, seen, options } = draft;
  const { from, add, remove, renew } = difference;
  for (const name of options.renew ?? []) {
    if (wanted.cosigners.every((each) => each.name !== name)) yield `--renew: the file has no ${name}`;
    // One that runs may have its new home from an earlier run. A stopped one would be started, even if it is a snapshot.
    if (seen.some((each) => each.name === name && each.epoch && !each.status))
      yield `The home of ${name} is not empty. Move its content away. If it is the new home already, leave out --renew=${name}`;
  }
  for (const name of remove.filter((each) => !leavers(wanted).includes(each)))
    yield `The cluster has the member ${name}, and the file does not. Is the file old? Add it, or name it in replaces or remove.cosigners`;
  for (const name of add.filter((each) => seen.some(({ formerMembers }) => formerMembers.includes(each))))
    yield `${name} is a former member. Is the file old? A machine that comes back needs a new name`;
  if (wanted.threshold < from.threshold && remove.length === 0 && !draft.options.goBack)
    yield `The cluster's threshold is ${from.threshold}, and the file's is lower. Is the file old? To lower it on purpose, add --go-back`;
  if (wanted.threshold > from.threshold && wanted.threshold === wanted.cosigners.length)
    yield `With the threshold ${wanted.threshold}, one machine that fails stops all signing. If you mean that, see ${BY_HAND}`;
  if (from.members.length - remove.length - renew.length < from.threshold)
    yield `Fewer than ${from.threshold} members would keep their homes. Replace one at a time${remove.length > 0 ? `: put ${remove.length > 1 ? 'one of ' : ''}${remove.join(', ')} back into the file, if it still has its home` : ''}. If the homes are lost, see docs/recovery.md`;
  for (const { name } of newcomers.filter(({ hasStore }) => !hasStore))
    if (seen.some(({ status }) => isLinked(status, name)))
      yield `The machine of ${name} is empty, but the others are connected with ${name}. Correct its entry`;
  for (const { name, entry, epoch } of seen) {
    const [now, own] = [from, epoch].map((each) => each?.members.find((member) => member.name === name));
    if (epoch !== undefined && own?.identifier !== now?.identifier)
      yield `The machine of ${name} has a home that was replaced since. Correct its entry`;
    const address = (own ?? now)?.address ?? entry.address;
    if (address !== entry.address)
      yield `${name} has the address ${address}, and keeps it. Give a new machine a new name, or set peers in the settings`;
  }
}
