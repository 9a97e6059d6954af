/** Reads the files that `notify` names. A bad one is a result and no error, because it must not stop a cosigner. */

import { resolve } from 'node:path';
import { isProblem } from '@quorumsign/base';
import { readTextFile } from '../files/text-file.js';
import { type NotifyConfig, type Receiver, receiverEntries, type Service, type Unusable } from './notify-entry.js';

export const SECRET_BYTES_MAX = 8192;
const CHAT_WEBHOOK = /^https?:\/\/(hooks\.slack\.com|([\w-]+\.)?discord(app)?\.com)\//i;
const NO_CHECK =
  'this URL takes messages, and raises no alarm when the calls stop. Give that of a check at Healthchecks, Uptime Kuma or the like';
const APIS: Partial<Record<Service, string>> = {
  pagerduty: 'https://events.pagerduty.com',
  telegram: 'https://api.telegram.org',
};

/** One file after the other, so that a hung disk takes one thread of the pool. */
export async function readReceivers(directory: string, notify: NotifyConfig): Promise<(Receiver | Unusable)[]> {
  const receivers: (Receiver | Unusable)[] = [];
  for (const { service, file, chat, api = APIS[service] } of receiverEntries(notify)) {
    const found = await readSecret(service, resolve(directory, file));
    const rest = { api: api && new URL(api).origin, chat: chat?.toString(), proxy: notify?.proxy };
    // The path is left out, because it may be a token that was pasted in its place.
    receivers.push('problem' in found ? { service, ...found } : { service, ...found, ...rest });
  }
  return receivers.map((each) =>
    isWebhookAsHeartbeat(each, receivers) ? { service: each.service, problem: NO_CHECK } : each,
  );
}

/** A chat answers the call with success, and says nothing when the calls stop. */
function isWebhookAsHeartbeat(receiver: Receiver | Unusable, all: readonly (Receiver | Unusable)[]): boolean {
  if (receiver.service !== 'heartbeat' || 'problem' in receiver) return false;
  const alike = all.filter((each) => 'secret' in each && each.secret === receiver.secret);
  return alike.length > 1 || CHAT_WEBHOOK.test(receiver.secret);
}

async function readSecret(service: Service, path: string): Promise<{ secret: string } | { problem: string }> {
  try {
    const secret = (await readTextFile(path, SECRET_BYTES_MAX, 'paste the URL or token into it')).trim();
    const problem = secretProblem(service, secret);
    return problem === undefined ? { secret } : { problem };
  } catch (error) {
    if (isProblem(error, 'FILE')) return { problem: error.text };
    throw error;
  }
}

/**
 * Checks what an operator has pasted into a file. No answer repeats any of it.
 *
 * @param secret - without the white space around it
 */
export function secretProblem(service: Service, secret: string): string | undefined {
  if (service === 'pagerduty')
    return /^[a-z0-9]{32}$/i.test(secret)
      ? undefined
      : 'the file must hold only the integration key for the Events API v2, which has 32 characters';
  if (service === 'telegram')
    return /^\d+:[\w-]+$/.test(secret) ? undefined : "the file must hold only the bot's token, such as 123456:ABC-DEF";
  return /^https?:\/\/\S+$/i.test(secret) && URL.canParse(secret)
    ? undefined
    : 'the file must hold only one URL, which begins with https:// or http://';
}
