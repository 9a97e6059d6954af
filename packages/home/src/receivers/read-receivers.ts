/** Reads the files that `notify` names. A bad one is a result and no error, because it must not stop a cosigner. */

import { resolve } from 'node:path';
import { Problem } from '@quorumsign/base';
import { type NotifyConfig, receiverEntries } from '../config/notify-entry.js';
import { readTextFile } from '../text-file.js';
import { secretProblem } from './secret.js';
import type { Receiver, Service, Unusable } from './services.js';

export const SECRET_BYTES_MAX = 8192;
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
  return receivers;
}

async function readSecret(service: Service, path: string): Promise<{ secret: string } | { problem: string }> {
  try {
    const secret = (await readTextFile(path, SECRET_BYTES_MAX, 'paste the URL or token into it')).trim();
    const problem = secretProblem(service, secret);
    return problem === undefined ? { secret } : { problem };
  } catch (error) {
    if (error instanceof Problem && error.detail.code === 'FILE') return { problem: error.detail.problem };
    throw error;
  }
}
