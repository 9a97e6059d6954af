/** Plans what each machine needs by itself: its release, settings, certificate and backup. */

import { NEED_A_RESTART, withoutRestart } from '@quorumsign/daemon/apply';
import { mayStop } from '@quorumsign/daemon/status';
import { chainOfKeyId, isNextKeyId } from '@quorumsign/sign-state';
import { releaseOf, type Settings, serviceOf } from '../file/schema.js';
import { keptNotes, unwatched } from './endpoints.js';
import { isLost } from './fitness.js';
import { lacksBackupKey } from './homes.js';
import { GIVE_PASSPHRASE } from './offline.js';
import { awaitedEpoch, statusesOf, statusOf, stopBySeconds, TURN_SECONDS } from './quorum.js';
import { differences, droppedNodes, namesBackupKeys, settingEdits, settingsFor } from './settings.js';
import type { Draft, Seen } from './types.js';
import { isPlanned } from './types.js';

/** A month before the cosigner begins to warn. */
const RENEW_MS = 60 * 86_400_000;
const USE_BACKUP_KEY = 'use its backup key';
const STOP = 'STOP SIGNING, and keep the key shares of';
const STOP_WATCHING = 'STOP WATCHING for a second signer of';

export function planInstall({ wanted, steps, refusals }: Draft, { name, entry, probe, isRead }: Seen): void {
  const release = releaseOf(wanted, entry);
  if (release !== undefined && !(probe?.has.release && probe.has.user))
    steps.push({ kind: 'install', name, text: `install ${release.name}` });
  else if (!isRead) refusals.push(`${name} has no Quorumsign service. Set release to the path of an archive`);
}

/** The cosigners of the file that run when the steps so far are done. */
export function runningThen(draft: Draft): string[] {
  const names = draft.wanted.cosigners.map(({ name }) => name);
  return names.filter((name) => statusOf(draft, name) || isPlanned(draft, name, 'start'));
}

/** @returns whether it runs the file's release afterwards */
export function planUpgrade(draft: Draft, machine: Seen): boolean {
  const version = releaseOf(draft.wanted, machine.entry)?.version;
  if (version === undefined || version === machine.status?.version) return true;
  return planRestart(draft, machine, `restart with release ${version}`);
}

function planRestart(draft: Draft, machine: Seen, text: string): boolean {
  const { name, entry } = machine;
  const others = runningThen(draft).filter((each) => each !== name);
  if (serviceOf(entry) !== 'systemd') {
    draft.later.push(`${name} has to ${text}. Do that yourself, while the others sign`);
    return false;
  }
  if (isLost(machine)) {
    draft.later.push(`${name} has to ${text}, but could not start again. Keep it running`);
    return false;
  }
  const verdict = mayStop(name, statusesOf(draft.seen));
  // This run starts nobody else, so there is nothing to wait for.
  if (!verdict.may && others.length < draft.wanted.threshold) {
    draft.later.push(`${name} has to ${text}, but the cluster cannot sign without it now`);
    return false;
  }
  if (verdict.may) draft.notes.push(...(verdict.warnings ?? []));
  const waitsFor =
    awaitedEpoch(draft) ?? (verdict.may ? undefined : `the others, before ${name} stops: ${verdict.reason}`);
  // A run that reaches every machine has every lease, so no other run stops a cosigner.
  if (draft.absent.length === 0) {
    draft.steps.push({ kind: 'restart', name, text, waitsFor });
    return true;
  }
  const end = stopBySeconds(machine);
  const turns = draft.wanted.cosigners.length;
  const turn = end === undefined ? `the turn of ${name} to restart, which comes every ${turns} minutes` : undefined;
  const turnsMs = turns * TURN_SECONDS * 1000;
  draft.steps.push({ kind: 'restart', name, text, waitsFor: waitsFor ?? turn, stopBySeconds: end, turnsMs });
  return true;
}

/** A restart follows its settings at once, so that a bad setting stops only one cosigner. */
export function planSettings(draft: Draft, machine: Seen, keyed: readonly string[]): void {
  const { name, entry, settings: present, status } = machine;
  if (present === undefined) return;
  const settings = settingsFor(draft.wanted, entry, present, keyed);
  const { added, removed, changed } = differences(present, settings);
  if (serviceOf(entry) === 'helm') {
    for (const chain of settings.chains.filter(({ chainId }) => added.includes(chainId)))
      draft.later.push(`Add this to the chains in Helm's values, and run helm upgrade: ${JSON.stringify(chain)}`);
    for (const id of removed) draft.later.push(`Take ${id} out of Helm's values, and run helm upgrade`);
    // The chart fills in much that the file leaves out, so only what the file says is compared.
    const said = draft.wanted.chains.flatMap((chain) => Object.keys(chain).map((key) => `${key} of ${chain.chainId}`));
    for (const setting of changed.filter((each) => said.includes(each)))
      draft.later.push(`Change ${setting} in Helm's values as in the file, and run helm upgrade`);
    return;
  }
  if (settings.chains.length === 0 || (added.length > 0 && removed.length > 0 && draft.absent.length > 0)) {
    draft.refusals.push('While a cosigner is missing, do not add and remove chains in one run');
    return;
  }
  const at = draft.steps.length;
  const { running = present } = machine;
  const restarts = machine.needs === 'restart' || needsRestart(running, settings);
  const isPutOff = restarts && status !== undefined && !planRestart(draft, machine, 'restart with its new settings');
  // Otherwise a crash would be the first trial of these settings, on every machine at once.
  const isHeldBack = isPutOff && serviceOf(entry) === 'systemd' && needsRestart(running, settings);
  const now = isHeldBack ? withoutRestart(settings, present) : settings;
  const text = changeText(draft, machine, now) || (needsReload(machine) ? 'reload its settings' : '');
  const needs = machine.needs === 'restart' || needsRestart(running, now) ? 'restart' : 'reload';
  const edits = settingEdits(present, now);
  if (text !== '') draft.steps.splice(at, 0, { kind: 'settings', name, text, settings: now, needs, edits });
  for (const { chainId, address } of droppedNodes(present, now))
    draft.notes.push(`This drops ${address} from the nodes of ${chainId}. If that is in use, put it into the file`);
  draft.notes.push(...keptNotes(draft.wanted, entry, present));
}

function needsRestart(running: Settings, settings: Settings): boolean {
  return differences(running, settings).changed.some((key) => NEED_A_RESTART.includes(key));
}

/** What changes on the disk, and what changes in the cosigner by the reload. */
function changeText(draft: Draft, machine: Seen, settings: Settings): string {
  const { settings: present = settings, running = present } = machine;
  const pairs: [Settings, Settings][] = [
    [present, settings],
    [running, withoutRestart(settings, running)],
  ];
  const both = pairs.map((pair) => differences(...pair));
  const lists = Object.entries({
    add: both.flatMap(({ added }) => added),
    [STOP]: both.flatMap(({ removed }) => removed),
    [STOP_WATCHING]: [present, running].flatMap((each) => unwatched(each, settings)),
  }).flatMap(([verb, list]) => (list.length === 0 ? [] : `${verb} ${[...new Set(list)].join(', ')}`));
  // The key may not be made yet, and the plan must read the same afterwards.
  const isMade = (text: string): boolean =>
    text.startsWith('change keys.backup: not set') && !namesBackupKeys(draft.wanted, machine.entry);
  const changes = pairs
    .flatMap((pair) => settingEdits(...pair))
    .flatMap(({ text }) => (text.startsWith('change ') ? text : []))
    .map((text) => (isMade(text) ? USE_BACKUP_KEY : text));
  if (isPlanned(draft, machine.name, 'backup-key')) changes.push(USE_BACKUP_KEY);
  return [...lists, ...new Set(changes.sort())].join('\n');
}

/** A cosigner whose upgrade waits gets no other settings, but every release can drop a chain. */
export function planRemovals({ wanted, steps, later }: Draft, { name, settings: present, running }: Seen): void {
  if (present === undefined) return;
  later.push(`Added chains and changed settings reach ${name} after its upgrade`);
  const chains = present.chains.filter(({ chainId }) => !wanted.remove?.chains?.includes(chainId));
  const settings = { ...present, chains };
  const removed = [...new Set([present, running ?? present].flatMap((each) => differences(each, settings).removed))];
  const [text, edits] = [`${STOP} ${removed.join(', ')}`, settingEdits(present, settings)];
  if (removed.length > 0 && chains.length > 0)
    steps.push({ kind: 'settings', name, text, settings, needs: 'reload', edits });
}

/** Written is not in effect. The cosigner itself says what it signs, and the operator may start another signer next. */
export function planStillSigned({ wanted, steps, later }: Draft, { name, status }: Seen): void {
  if (isPlanned({ steps }, name, 'settings', 'restart')) return;
  for (const { chainId, pause } of status?.chains ?? [])
    if (!pause && wanted.remove?.chains?.includes(chainId))
      later.push(`${name} STILL SIGNS ${chainId}. Start no other signer before quorumsign pause has succeeded for it`);
}

export function planCertificate({ wanted, options, steps, later }: Draft, machine: Seen): void {
  const { name, entry, expiry, certificate = '' } = machine;
  if (expiry === undefined) return;
  if (expiry.ownMs > options.nowMs + RENEW_MS && !options.certificates?.includes(certificate)) return;
  if (serviceOf(entry) === 'helm') later.push(`Renew the certificate of ${name} in its Secret: docs/kubernetes.md`);
  else if (expiry.caMs <= options.nowMs + RENEW_MS)
    later.push("The cluster's CA expires soon. Replace it with quorumsign cluster replace-secrets");
  else if (wanted.caKey === undefined)
    later.push(`To renew the certificates, bring the cluster's CA back to ${wanted.offline}/ca`);
  else if (options.isLocked && wanted.caKey.isSealed)
    later.push(`The offline passphrase is needed to renew the certificates. ${GIVE_PASSPHRASE}`);
  else steps.push({ kind: 'certificate', name, text: 'renew its certificate' });
}

export function planBackup(draft: Draft, machine: Seen): void {
  const { wanted, steps } = draft;
  const { name, backup, settings } = machine;
  const changes =
    steps.some(({ kind }) => kind === 'deal' || kind === 'generate') ||
    isPlanned(draft, name, 'accept', 'admit', 'approve', 'settings', 'tokens', 'certificate');
  const isFetched = wanted.fetched.some(({ cosigner, content }) => cosigner === name && content === backup);
  if (!changes && (backup === undefined || isFetched)) return;
  const willHaveKey =
    serviceOf(machine.entry) !== 'helm' &&
    (isPlanned(draft, machine.name, 'backup-key') || !lacksBackupKey(draft, machine));
  if (settings?.keys?.backup?.length || (changes && willHaveKey))
    steps.push({ kind: 'backup', name, text: 'fetch and check a backup' });
  else draft.later.push(`No backup of ${name} is fetched until it has a key in keys.backup${forHelm(draft, machine)}`);
}

function forHelm({ wanted }: Draft, { name, entry }: Seen): string {
  const recipient = wanted.backupKeys.find((each) => each.name === name && each.recipient)?.recipient;
  if (serviceOf(entry) !== 'helm' || recipient === undefined) return '';
  const config = JSON.stringify({ keys: { backup: [recipient] }, backup: { required: true } });
  return `. Add this to cosigners.members.${name}.config in Helm's values, and run helm upgrade: ${config}`;
}

export function notDestroyedText({ name, changes }: Seen): string | undefined {
  if (changes?.notDestroyed === undefined) return undefined;
  return `${name} could not destroy its old key shares: ${JSON.stringify(changes.notDestroyed)}. Its backups have them too. Fix the cause, restart it, and run quorumsign cluster apply`;
}

/** Written is not in effect. A cosigner that has loaded other files needs a reload, even if no setting differs. */
function needsReload(machine: Seen): boolean {
  const { needs, loaded, running, certificate } = machine;
  if (needs === 'reload') return true;
  if (loaded === undefined) return false;
  // It has started beside an invalid entry, which was corrected since.
  if (running === undefined) return true;
  if (loaded.certificate.trim() !== certificate?.trim()) return true;
  const isListed = (keyId: string): boolean => running.chains.some(({ chainId }) => chainId === chainOfKeyId(keyId));
  return unopenedKeys(machine).filter(isNextKeyId).some(isListed);
}

/** The key shares that are only on its disk. None if it does not run. */
export function unopenedKeys({ keys, loaded }: Seen): string[] {
  return keys.map(({ keyId }) => keyId).filter((keyId) => loaded?.keyIds.includes(keyId) === false);
}
