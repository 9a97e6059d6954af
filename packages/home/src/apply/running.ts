/**
 * Changes files under a running cosigner. A note in the home says that this process has not read
 * them yet. So a run that is killed between the write and the reload leaves a trace for the next one.
 */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { adminRequest, ConsoleError } from '@quorumsign/console';
import { removePrivate, replacePrivateFile } from '@quorumsign/keystore';
import { z } from 'zod';
import { HomeError } from '../errors.js';
import { homePaths } from '../home-paths.js';

const NOTE = 'apply.pending';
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

/** Reloads after `write`, unless a restart is needed. @throws as `askCosigner` */
export async function changeFiles(home: string, wanted: Need, write: () => Promise<unknown>): Promise<void> {
  const need = (await readNeed(home)) === 'restart' ? 'restart' : wanted;
  await replacePrivateFile(join(home, NOTE), `${need} ${await startOf(home)}`);
  await write();
  if (need === 'restart') return;
  await askCosigner(home, '/config/reload');
  await removePrivate([join(home, NOTE)]);
}

/** Each start makes the socket anew. */
function startOf(home: string): Promise<number> {
  return stat(homePaths(home).adminSocket).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );
}
