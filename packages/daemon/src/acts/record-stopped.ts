/** Records an act in a home whose cosigner does not take it. An export, a reset and a recovery need it stopped. */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, silentLogger, systemClock } from '@quorumsign/base';
import { assertNotRootIn, type HomeContext, homePaths, loadUsableConfig } from '@quorumsign/home';
import { type ActEvent, appendAct } from '@quorumsign/home/history';
import { createAddressBook } from '@quorumsign/net/dial';
import { NotifyWatch } from '../notify/notify-watch.js';

/** The operator of a pause waits for the answer. */
const MESSAGE_MS_MAX = 2000;

/** @returns what has failed, in words. The act goes on all the same, because it may be the repair */
export async function recordStopped(context: HomeContext, home: string, given: ActEvent): Promise<string[]> {
  const problems: string[] = [];
  // The command itself says what is wrong with the settings.
  const config = (await loadUsableConfig(home).catch(() => undefined))?.config;
  const act = { ...given, through: config?.cosigner ?? 'this machine' };
  try {
    await assertNotRootIn(home);
    if (!(await appendAct(homePaths(home).acts, act, context.now()))) return [];
  } catch (error) {
    problems.push(`This command is not in the history: ${messageOf(error)}`);
  }
  if (config === undefined) return problems;
  const deps = { home, clock: systemClock, logger: silentLogger, now: () => context.now() };
  const notify = new NotifyWatch(config, { ...deps, addressBook: createAddressBook(deps) });
  const late = act.urgency === 'wakes' ? [] : [sleep(MESSAGE_MS_MAX, ['a receiver in time'], { ref: false })];
  const undelivered = await Promise.race([notify.announce(act), ...late]).finally(() => notify.stop());
  return [...problems, ...undelivered.map((each) => `No message of this command has reached ${each}`)];
}
