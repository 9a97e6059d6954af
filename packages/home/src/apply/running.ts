/**
 * Changes files under a running cosigner. A note in the home says that this process has not read
 * them yet. So a run that is killed between the write and the reload leaves a trace for the next one.
 */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { adminRequest, ConsoleError } from '@quorumsign/console';
import { removePrivate, replacePrivateFile } from '@quorumsign/keystore';
import { stringify } from 'yaml';
import { z } from 'zod';
import { CONFIG_BYTES_MAX, parseWritten } from '../config/parse-config.js';
import { configSchema } from '../config/schema.js';
import { HomeError } from '../errors.js';
import { homePaths } from '../home-paths.js';
import { readTextFile } from '../text-file.js';

/** A running cosigner refuses to reload these. */
export const NEED_A_RESTART: readonly string[] = ['peer', 'raft', 'signing', 'http', 'audit', 'log'];
const NOTE = 'apply.pending';
/** While a restart waits: the last quorumsign.yaml that needed none. Its first line names the start. */
const STARTED = 'apply.started';
/** A reload opens each new key share. */
const ANSWER_MS_MAX = 60_000;
const NEEDS = ['reload', 'restart'] as const;
type Need = (typeof NEEDS)[number];

/** @returns undefined if no cosigner runs. @throws HomeError `REFUSED`; ConsoleError */
export async function askCosigner(
  home: string,
  path: '/cluster' | '/members/show' | '/keys/home' | '/config/reload',
): Promise<unknown> {
  const request = { method: 'POST', path, body: {}, timeoutMs: ANSWER_MS_MAX } as const;
  const answer = await adminRequest(homePaths(home).adminSocket, request).catch((error: unknown) => {
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') return undefined;
    throw error;
  });
  if (answer === undefined || answer.status === 200) return answer?.body;
  const problem = z.object({ error: z.string() }).safeParse(answer.body).data?.error ?? `answer ${answer.status}`;
  throw new HomeError({ code: 'REFUSED', problem });
}

export async function readNeed(home: string): Promise<Need | undefined> {
  const note = await readFile(join(home, NOTE), 'utf8').catch(() => '');
  const started = await startOf(home);
  return NEEDS.find((need) => note === `${need} ${started}`);
}

/**
 * Reloads after `write`. If some settings wait for a restart, all the others still take effect.
 *
 * @throws as `askCosigner`
 */
export async function changeFiles(home: string, wanted: Need, write: () => Promise<unknown>): Promise<void> {
  const start = await startOf(home);
  const note = (need: Need): Promise<void> => replacePrivateFile(join(home, NOTE), `${need} ${start}`);
  const before = await readFile(join(home, STARTED), 'utf8').catch(() => '');
  let started = before.startsWith(`# ${start}\n`) ? before : undefined;
  if (started === undefined && (wanted === 'restart' || (await readNeed(home)) === 'restart')) {
    started = `# ${start}\n${await readTextFile(homePaths(home).config, CONFIG_BYTES_MAX)}`;
    await replacePrivateFile(join(home, STARTED), started);
  }
  await note('reload');
  await write();
  try {
    await askCosigner(home, '/config/reload');
  } catch (error) {
    if (started === undefined || !(error instanceof HomeError)) throw error;
    return await reloadBeside(home, started).finally(() => note('restart'));
  }
  await removePrivate([join(home, NOTE), join(home, STARTED)]);
}

/**
 * A cosigner refuses a whole file for one setting that needs a restart. So the file has those
 * settings as at the start while it is read. After a kill in between, the next plan writes it again.
 */
async function reloadBeside(home: string, started: string): Promise<void> {
  const { config } = homePaths(home);
  const text = await readTextFile(config, CONFIG_BYTES_MAX);
  const old = parseWritten(configSchema, started, STARTED);
  const fixed = Object.fromEntries(NEED_A_RESTART.map((key) => [key, Reflect.get(old, key)]));
  await replacePrivateFile(config, stringify({ ...parseWritten(configSchema, text, config), ...fixed }));
  try {
    await askCosigner(home, '/config/reload');
  } finally {
    await replacePrivateFile(config, text);
  }
}

/** Each start makes the socket anew. */
function startOf(home: string): Promise<number> {
  return stat(homePaths(home).adminSocket).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );
}
