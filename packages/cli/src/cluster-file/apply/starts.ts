/** Starts and restarts a cosigner. Settings with which it does not start are taken back. */

import { isProblem, messageOf, refused } from '@quorumsign/base';
import { formerEntry } from '@quorumsign/daemon/apply';
import { releaseOf } from '../file/schema.js';
import type { Host } from '../machines/host.js';
import { SERVICE } from '../machines/service.js';
import { differences } from '../plan/settings.js';
import { settingsText } from './deliveries.js';
import { trySecret } from './secret.js';
import type { Session } from './session.js';

export const LOOK_MS = 1000;
export const WAIT_MS_MAX = 120_000;

interface Start {
  readonly kind: 'start' | 'restart';
  readonly name: string;
  readonly stopBySeconds?: number | undefined;
}

/** A cosigner that runs is not stopped if it could not start again. @throws Problem `REFUSED`, `machine` */
export async function assertStartsAgain(session: Session, name: string): Promise<void> {
  const host = session.host(name);
  await host.perform({ do: 'config check' }).catch(async (error: unknown) => {
    if (!isProblem(error, 'MACHINE_FAILED')) throw error;
    const undone = await takeBack(session, name).catch(messageOf);
    throw undone === undefined ? error : refused(`${name}: ${error.text}\n${name} was not stopped. ${undone}`);
  });
  await trySecret(host);
}

/** Returns when the cosigner answers. @throws Problem `REFUSED`, `machine` */
export async function activate(session: Session, start: Start): Promise<void> {
  if (await comesUp(session, start)) return;
  const { name } = start;
  const failed = `${name} does not start, so no other cosigner was stopped. Read why there: journalctl -u ${SERVICE}`;
  const goBack = async (): Promise<string> => {
    const undone = await takeBack(session, name);
    if (undone === undefined) return "If a setting is wrong, correct the cluster's file, and run this again";
    // It is down already, so this needs no turn.
    if (!(await comesUp(session, { kind: 'restart', name }))) return `${undone}, and it still does not start`;
    return `${undone}, and it runs again. Correct the cluster's file or that machine, and run this again`;
  };
  throw refused(`${failed}\n${await goBack().catch(messageOf)}`);
}

async function comesUp(session: Session, { kind, name, stopBySeconds }: Start): Promise<boolean> {
  const host = session.host(name);
  await host.script('activate', [kind, releaseOf(session.wanted, host.entry)?.name ?? '', String(stopBySeconds ?? '')]);
  return await answersSoon(session, host);
}

/** Waits for a cosigner that was just started. */
export async function answersSoon({ context }: Session, host: Host): Promise<boolean> {
  const endMs = context.now().getTime() + WAIT_MS_MAX;
  while (context.now().getTime() < endMs) {
    await context.sleep(LOOK_MS);
    if ((await host.call({ operation: { do: 'leader show' }, output: 'json' })).code === 0) return true;
    if ((await host.run(['systemctl', '-q', 'is-failed', SERVICE])).code === 0) break;
  }
  return false;
}

/** No removed chain comes back. @returns what was done, in words; undefined if there were no other settings */
async function takeBack(session: Session, name: string): Promise<string | undefined> {
  const { settings: now, running } = session.seen(name) ?? {};
  const before = running ?? session.replacedSettings.get(name);
  if (now === undefined || before === undefined) return undefined;
  const settings = { ...before, chains: now.chains.map((entry) => formerEntry(entry, before)[0] ?? entry) };
  const { changed } = differences(now, settings);
  if (changed.length === 0) return undefined;
  await session.host(name).change({ do: 'settings', run: session.run, text: settingsText(settings), needs: 'reload' });
  return `The change of ${changed.join(', ')} was taken back`;
}
