/**
 * Changes files under a running cosigner, and leaves no settings on disk that it refuses. A note in
 * the home says that this process has not read the files yet. So a run that is killed between the
 * write and the reload leaves a trace for the next one.
 */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isProblem, refused } from '@quorumsign/base';
import {
  CONFIG_BYTES_MAX,
  configSchema,
  homePaths,
  parseWritten,
  readTextFile,
  renderSettings,
  type Settings,
} from '@quorumsign/home';
import { removePrivate, replacePrivateFile } from '@quorumsign/home/keystore';
import { adminRequest } from '@quorumsign/net/http';
import { stringify } from 'yaml';
import { z } from 'zod';
import { type HomeReport, reportSchema } from './messages.js';

type Entry = Settings['chains'][number];

/** A running cosigner refuses to reload these. */
export const NEED_A_RESTART: readonly string[] = ['peer', 'raft', 'signing', 'http', 'audit', 'log'];

/** The comment at the top of each file that it writes on a machine. */
export const APPLY_HEAD =
  "Written by quorumsign cluster apply. Edit the cluster's file, because the next run undoes changes here.";
const NOTE = 'apply.pending';
/** A reload opens each new key share. */
const ANSWER_MS_MAX = 60_000;
const NEEDS = ['reload', 'restart'] as const;
type Need = (typeof NEEDS)[number];
type Path = '/cluster' | '/members/show' | '/keys/home' | '/config/reload' | '/config/loaded';

/** `isPartial`: all but the bad entries of `chains` is in effect, also if that has changed nothing. */
const refusalSchema = z
  .object({ error: z.string(), changes: z.array(z.string()).optional() })
  .transform(({ error, changes }) => ({ error, isPartial: changes !== undefined }));
type Refusal = z.infer<typeof refusalSchema>;

/** @returns undefined if no cosigner runs. @throws Problem `REFUSED`, `socket` */
export async function askCosigner(home: string, path: Path): Promise<unknown> {
  const { body, refusal } = await post(home, path);
  if (refusal !== undefined) throw refused(refusal.error);
  return body;
}

async function post(home: string, path: Path): Promise<{ body?: unknown; refusal?: Refusal }> {
  const request = { method: 'POST', path, body: {}, timeoutMs: ANSWER_MS_MAX } as const;
  const answer = await adminRequest(homePaths(home).adminSocket, request).catch((error: unknown) => {
    if (isProblem(error, 'ADMIN_UNREACHABLE')) return undefined;
    throw error;
  });
  if (answer === undefined || answer.status === 200) return { body: answer?.body };
  return {
    refusal: refusalSchema.safeParse(answer.body).data ?? { error: `answer ${answer.status}`, isPartial: false },
  };
}

export async function readNeed(home: string): Promise<Need | undefined> {
  const note = await readFile(join(home, NOTE), 'utf8').catch(() => '');
  const started = await startOf(home);
  return NEEDS.find((need) => note === `${need} ${started}`);
}

/** @returns undefined if it is not known. @throws Problem `socket` */
export async function readLoaded(home: string): Promise<HomeReport['loaded']> {
  return reportSchema.shape.loaded.parse((await post(home, '/config/loaded')).body);
}

/**
 * Reloads after `write`. If some settings wait for a restart, all the others still take effect.
 *
 * @throws as `askCosigner`
 */
export async function changeFiles(home: string, write: () => Promise<unknown>): Promise<void> {
  const { config } = homePaths(home);
  const start = await startOf(home);
  const note = (need: Need): Promise<void> => replacePrivateFile(join(home, NOTE), `${need} ${start}`);
  const forget = (): Promise<void> => removePrivate([join(home, NOTE)]);
  const reload = async (text?: string): Promise<Refusal | undefined> => {
    if (text !== undefined) await replacePrivateFile(config, text);
    return (await post(home, '/config/reload')).refusal;
  };
  const needed = await readNeed(home);
  const loadedText = ifValid((await readLoaded(home))?.config) ?? (await readTextFile(config, CONFIG_BYTES_MAX));
  await note('reload');
  await write();
  let refusal = await reload();
  if (refusal === undefined) return await forget();

  const text = await readTextFile(config, CONFIG_BYTES_MAX);
  const [loaded, wanted] = [parseWritten(configSchema, loadedText, config), parseWritten(configSchema, text, config)];
  const reloadable = withoutRestart(wanted, loaded);
  if (!refusal.isPartial && !isSame(reloadable, wanted)) {
    // A cosigner refuses a whole file for one setting that needs a restart. After a kill here, the next plan writes it again.
    refusal = await reload(renderSettings(reloadable, APPLY_HEAD));
    if (refusal === undefined) {
      await replacePrivateFile(config, text);
      return await note('restart');
    }
  }
  const running = await whatRuns(home, { loaded, offered: reloadable }, refusal);
  const runningText = isSame(running, loaded) ? loadedText : renderSettings(running, APPLY_HEAD);
  // This reload ends the alert about a bad entry.
  const again = await reload(runningText);
  await (again === undefined ? forget() : note(needed ?? 'reload'));
  const left = again === undefined ? 'has the settings that run' : 'is also refused without these changes';
  const problem = `${refusal.error}. Its quorumsign.yaml ${left}. Correct the cluster's file or this machine, and run this again`;
  throw refused(problem);
}

/** A chain that the cosigner has dropped does not come back, because the operator may start another signer for it. */
async function whatRuns(
  home: string,
  { loaded, offered }: { readonly loaded: Settings; readonly offered: Settings },
  { isPartial }: Refusal,
): Promise<Settings> {
  const status = reportSchema.shape.status.parse(await askCosigner(home, '/cluster'));
  const has = (list: readonly { chainId: string }[] | undefined, id: string): boolean =>
    list?.some(({ chainId }) => chainId === id) === true;
  const chains = offered.chains.flatMap((entry) => {
    const isServed = has(status?.chains, entry.chainId);
    const isGood = !has(status?.badChains, entry.chainId);
    if (isGood && (isPartial || (isServed && !has(loaded.chains, entry.chainId)))) return entry;
    return formerEntry(entry, loaded);
  });
  const kept = loaded.chains.filter(({ chainId }) => !has(chains, chainId) && has(status?.chains, chainId));
  return { ...(isPartial ? offered : loaded), chains: [...chains, ...kept] };
}

/** A cosigner also starts beside an invalid entry. */
function ifValid(text: string | undefined): string | undefined {
  try {
    return text && parseWritten(configSchema, text, 'quorumsign.yaml') && text;
  } catch {
    return undefined;
  }
}

function isSame(a: Settings, b: Settings): boolean {
  return stringify(a) === stringify(b);
}

/** Each start makes the socket anew. */
function startOf(home: string): Promise<number> {
  return stat(homePaths(home).adminSocket).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );
}

/** As much of `wanted` as a cosigner that runs with `loaded` can take by a reload. */
export function withoutRestart(wanted: Settings, loaded: Settings): Settings {
  return { ...wanted, ...Object.fromEntries(NEED_A_RESTART.map((key) => [key, Reflect.get(loaded, key)])) };
}

/** A floor or a standby is never taken back, because another signer may have the key. @returns none for a new entry */
export function formerEntry({ chainId, floor, standBy }: Entry, before: Settings): Entry[] {
  return before.chains
    .filter((old) => old.chainId === chainId)
    .map((old) => ({ ...old, floor: floor ?? old.floor, standBy: standBy || old.standBy }));
}
