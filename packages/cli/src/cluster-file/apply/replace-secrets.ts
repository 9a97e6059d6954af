/**
 * `cluster replace-secrets`, in the order of `plan/replacement.ts`.
 *
 * The new keys lie in a directory of their own until the end, and the session takes that for `offline`. So no old key
 * is ever opened. A run that finds the directory goes on with what the machines still lack.
 */

import { existsSync } from 'node:fs';
import { readFile, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf, refused } from '@quorumsign/base';
import { mayStop } from '@quorumsign/daemon/status';
import { jsonIn } from '@quorumsign/home';
import { removePrivate, replacePrivateFile } from '@quorumsign/home/keystore';
import { z } from 'zod';
import type { ClusterContext } from '../context.js';
import { ignoreSecrets } from '../file/git-ignore.js';
import { loadFile, withLocalFiles } from '../file/load.js';
import { offlineKeys } from '../file/schema.js';
import { SERVICE } from '../machines/service.js';
import { UNFINISHED_REPLACEMENT } from '../offline/find.js';
import { areInUse, retire, retiredIn, useNewKeys } from '../offline/retire.js';
import { refresh } from '../operations/keys.js';
import { awaitedEpoch, awaitedLinks, statusesOf } from '../plan/quorum.js';
import { bothCas, planReplacement, type ReplacementStep, replacementProblems } from '../plan/replacement.js';
import { newBackupKeys, settingEdits } from '../plan/settings.js';
import { stepText } from '../plan/text.js';
import { fetchNewBackups } from './backups.js';
import { assertNothingOwed } from './deliveries.js';
import { makeBackupKey, makeCa, makeIgnoredDirectory } from './offline.js';
import { deleteOldBackups, openSuccessors } from './old-backups.js';
import { perform } from './perform.js';
import { prepareSecret } from './secret.js';
import { Session } from './session.js';
import { answersSoon, assertStartsAgain, LOOK_MS, WAIT_MS_MAX } from './starts.js';

/** Beside the new keys. No machine can say whether its home key is new, so the old public keys are noted. */
const OLD_HOME_KEYS = 'old-home-keys.json';

export interface Replaced {
  readonly epoch: number;
  readonly pin: string;
  readonly offline: string;
  readonly backups: string;
  /** The directories with the old keys and backups. */
  readonly retired: readonly string[];
}

/** @param approve - gets the plan, once. It throws to say no. @throws Problem, Problem `key`, `certificate`, `machine` */
export async function replaceSecrets(
  context: ClusterContext,
  file: string,
  approve: (plan: string) => Promise<void>,
): Promise<Replaced> {
  const old = await withLocalFiles(await loadFile(file), { offline: true, backups: false });
  const { offline, backups } = old;
  const session = new Session(context, { ...old, offline: join(offline, UNFINISHED_REPLACEMENT) }, undefined);
  session.readsFitness = true;
  session.reads = { offline: true, backups: true };
  await look(session);
  assertNothingOwed(session);
  const goesOn = offlineKeys(session.wanted).length > 0;
  if (!goesOn && awaitedEpoch(session.observed))
    throw refused('A change of epoch is under way. Let it end, or finish it with quorumsign cluster apply');
  const first = goesOn
    ? `This goes on with the keys in ${session.wanted.offline}, and needs their passphrase. To begin anew, move that directory away first.`
    : 'First remove the ssh logins of the person who leaves, who could otherwise read the new secrets too.';
  await approve([first, ...(await stepsOf(session, offline)).map((step) => lineOf(session, step))].join('\n'));
  await (goesOn ? session.keyring.open(session.wanted) : session.keyring.chooseNewPassphrase(old));
  await ignoreSecrets(context, file, [offline, backups]);
  try {
    await session.lock();
    await look(session);
    const epoch = await takeSteps(session, offline).catch((error: unknown) => {
      context.tell('!! The old secrets may still count. Run this again, with the same new passphrase');
      throw error;
    });
    const retired = [offline, backups].map((each) => retiredIn(each, session.wanted)).filter(existsSync);
    return { epoch, pin: old.pin.file, offline, backups, retired };
  } finally {
    await session.unlock();
  }
}

async function look(session: Session): Promise<void> {
  await session.look();
  const { wanted, observed } = session;
  const problems = replacementProblems({ ...wanted, offline: dirname(wanted.offline) }, observed);
  if (problems.length > 0) throw refused(problems.join('\n'));
}

async function stepsOf({ wanted: fresh, observed }: Session, offline: string): Promise<ReplacementStep[]> {
  const oldHomeKeys = await readNote(join(fresh.offline, OLD_HOME_KEYS));
  return planReplacement({ fresh, offline, isInUse: areInUse(fresh, offline), oldHomeKeys }, observed.seen);
}

async function readNote(file: string): Promise<Record<string, string> | undefined> {
  return z.record(z.string(), z.string()).safeParse(jsonIn(await readFile(file, 'utf8').catch(() => ''))).data;
}

function lineOf({ hosts }: Session, step: ReplacementStep): string {
  return stepText(step, Math.max(4, ...hosts.map(({ name }) => name.length)));
}

/** @returns the number of the new epoch */
async function takeSteps(session: Session, offline: string): Promise<number> {
  const note = join(session.wanted.offline, OLD_HOME_KEYS);
  const taken = new Set<string>();
  // No step is taken twice, so this ends.
  for (;;) {
    const steps = await stepsOf(session, offline);
    const next = steps.filter(({ kind }) => kind !== 'by-hand');
    const kind = next[0]?.kind;
    // Only a restart after the last step of another kind is sure to end the old connections.
    if (kind !== 'secret' && kind !== 'shares') await removePrivate([note].filter(existsSync));
    else {
      const homeKeys = Object.fromEntries(session.observed.seen.map(({ name, homeKey }) => [name, homeKey]));
      await replacePrivateFile(note, JSON.stringify({ ...homeKeys, ...(await readNote(note)) }));
    }
    const byHand = steps.filter((step) => !next.includes(step)).map((step) => lineOf(session, step));
    if (kind === 'shares' && byHand.length > 0)
      throw refused(
        ['The new key shares wait for you. Take these steps, one machine at a time:', ...byHand].join('\n'),
      );
    // The leader restarts last, and may be another one after each restart.
    for (const step of kind === 'secret' ? next.slice(0, 1) : next.filter((each) => each.kind === kind)) {
      const line = lineOf(session, step);
      if (taken.has(line))
        throw refused(`This step was taken, but the machines do not show it. See quorumsign doctor.\n${line}`);
      taken.add(line);
      session.context.tell(line);
      if (kind === 'shares') return await finish(session);
      await take(session, step, offline);
    }
    await look(session);
  }
}

async function take(session: Session, { kind, name, text }: ReplacementStep, offline: string): Promise<void> {
  const { context, wanted, observed, run } = session;
  if (kind === 'keys') {
    await makeIgnoredDirectory(offline);
    if (wanted.caKey === undefined) await makeCa(session);
    for (const each of wanted.cosigners)
      if (newBackupKeys(wanted, each.name).length === 0) await makeBackupKey(session, each.name);
  }
  if (kind === 'use') {
    await fetchAndOpenBackups(session);
    await useNewKeys(context, session.wanted, offline);
  }
  const machine = session.seen(name);
  if (machine?.settings === undefined) return;
  const host = session.host(name);
  if (kind === 'trust') await host.change({ do: 'trust', run, ca: bothCas(wanted, machine, observed.seen) });
  if (kind === 'backup-key') {
    const settings = { ...machine.settings, keys: { ...machine.settings.keys, backup: newBackupKeys(wanted, name) } };
    const edits = settingEdits(machine.settings, settings);
    await perform(session, { kind: 'settings', name, text, settings, needs: 'reload', edits });
  }
  if (kind === 'certificate') await perform(session, { kind, name, text });
  if (kind === 'distrust') await host.change({ do: 'trust', run, ca: wanted.offlineCa ?? '' });
  if (kind !== 'secret') return;
  await waitFor(session, () => awaitedEpoch(session.observed));
  await assertStartsAgain(session, name);
  const use = await prepareSecret(session, host);
  await waitFor(session, () => {
    const verdict = mayStop(name, statusesOf(session.observed.seen));
    return awaitedEpoch(session.observed) ?? (verdict.may ? undefined : `the others: ${verdict.reason}`);
  });
  await use('start');
  if (!(await answersSoon(session, host)))
    throw refused(`${name} does not start, so no other cosigner was stopped. Read why there: journalctl -u ${SERVICE}`);
}

/** Looks until every cosigner is ready and connected, and `awaited` names nothing more. */
async function waitFor(session: Session, awaited: () => string | undefined): Promise<void> {
  const { context } = session;
  const endMs = context.now().getTime() + WAIT_MS_MAX;
  for (let told: string | undefined; ; await context.sleep(LOOK_MS)) {
    await look(session);
    const names = session.hosts.map(({ name }) => name);
    const what = awaitedLinks(session.observed, names) ?? awaited();
    if (what === undefined) return;
    if (context.now().getTime() > endMs)
      throw refused(`Waited ${WAIT_MS_MAX / 1000} s for ${what}. See quorumsign status`);
    if (what !== told) context.tell(`waiting for ${what}`);
    told = what;
  }
}

/** Another command may have fetched one without opening it. @returns the number of their epoch */
async function fetchAndOpenBackups(session: Session): Promise<number> {
  await fetchNewBackups(session);
  const { epoch, keys = [] } = session.observed.seen[0] ?? {};
  const opened = epoch ? await openSuccessors(session, epoch) : 'a member answers';
  if (typeof opened === 'string') throw refused(`The old keys and backups stay until ${opened}`);
  if (keys.some(({ address }) => !opened.addresses.has(address)))
    throw refused('The new backups lack a key, so the old ones stay. See quorumsign doctor');
  return epoch?.number ?? 0;
}

async function finish(session: Session): Promise<number> {
  // A refresh that a killed run has only half approved would never end by itself.
  await waitFor(session, () => {
    const { seen } = session.observed;
    const change = seen.find(({ underWay }) => underWay && !underWay.change.scheduled)?.underWay?.change;
    const isUnbegun = change !== undefined && seen.every(({ epoch }) => (epoch?.number ?? 0) < change.epoch);
    return isUnbegun ? undefined : awaitedEpoch(session.observed);
  });
  const answers = [await refresh(session)].flat();
  const epoch = await fetchAndOpenBackups(session);
  const left = answers.flatMap(({ name, refusal }) => (refusal ? `${name}: ${refusal.message}` : []));
  if (left.length > 0) throw refused(left.join('\n'));
  const { wanted, keyring } = session;
  const locked: string[] = [];
  for (const { file } of wanted.fetched)
    if ((await keyring.openBackup(wanted, file).catch(messageOf)) === undefined) locked.push(file);
  await retire(locked, wanted.backups, wanted);
  await session.look();
  await deleteOldBackups(session);
  // It loses its name first, so that no run goes on with half of it.
  const ended = `${wanted.offline}.tmp`;
  await removePrivate([ended]);
  await rename(wanted.offline, ended);
  await removePrivate([ended]);
  return epoch;
}
