/**
 * Changes files under a running cosigner, and leaves no settings on disk that it refuses. A note in
 * the home says that this process has not read the files yet. So a run that is killed between the
 * write and the reload leaves a trace for the next one.
 */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { Problem } from '@quorumsign/base';
import { CONFIG_BYTES_MAX, configSchema, homePaths, parseWritten, readTextFile } from '@quorumsign/home';
import { removePrivate, replacePrivateFile } from '@quorumsign/home/keystore';
import { adminRequest, ConsoleError } from '@quorumsign/net/http';
import { stringify } from 'yaml';
import { z } from 'zod';
import { type HomeReport, reportSchema } from './messages.js';
import { formerEntry, type Written, withoutRestart } from './taken-back.js';

const NOTE = 'apply.pending';
/** A reload opens each new key share. */
const ANSWER_MS_MAX = 60_000;
const NEEDS = ['reload', 'restart'] as const;
type Need = (typeof NEEDS)[number];
type Path = '/cluster' | '/members/show' | '/keys/home' | '/config/reload' | '/config/loaded';

/**
 * `isPartial`: all but the bad entries of `chains` is in effect. If that changed nothing, every release
 * says so only by a last line.
 */
const refusalSchema = z
  .object({ error: z.string(), changes: z.array(z.string()).optional() })
  .transform(({ error, changes }) => ({
    error,
    isPartial: changes !== undefined || error.endsWith('\nnothing was changed'),
  }));
type Refusal = z.infer<typeof refusalSchema>;

/** @returns undefined if no cosigner runs. @throws Problem `REFUSED`; ConsoleError */
export async function askCosigner(home: string, path: Path): Promise<unknown> {
  const { body, refusal } = await post(home, path);
  if (refusal !== undefined) throw new Problem({ code: 'REFUSED', problem: refusal.error });
  return body;
}

async function post(home: string, path: Path): Promise<{ body?: unknown; refusal?: Refusal }> {
  const request = { method: 'POST', path, body: {}, timeoutMs: ANSWER_MS_MAX } as const;
  const answer = await adminRequest(homePaths(home).adminSocket, request).catch((error: unknown) => {
    if (error instanceof ConsoleError && error.detail.code === 'ADMIN_UNREACHABLE') return undefined;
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

/** @returns undefined if it is not known. @throws ConsoleError */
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
    refusal = await reload(stringify(reloadable));
    if (refusal === undefined) {
      await replacePrivateFile(config, text);
      return await note('restart');
    }
  }
  const running = await whatRuns(home, { loaded, offered: reloadable }, refusal);
  const runningText = isSame(running, loaded) ? loadedText : stringify(running);
  // This reload ends the alert about a bad entry.
  const again = await reload(runningText);
  await (again === undefined ? forget() : note(needed ?? 'reload'));
  const left = again === undefined ? 'has the settings that run' : 'is also refused without these changes';
  const problem = `${refusal.error}. Its quorumsign.yaml ${left}. Correct the cluster's file or this machine, and run this again`;
  throw new Problem({ code: 'REFUSED', problem });
}

/** A chain that the cosigner has dropped does not come back, because the operator may start another signer for it. */
async function whatRuns(
  home: string,
  { loaded, offered }: { readonly loaded: Written; readonly offered: Written },
  { isPartial }: Refusal,
): Promise<Written> {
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

function isSame(a: Written, b: Written): boolean {
  return stringify(a) === stringify(b);
}

/** Each start makes the socket anew. */
function startOf(home: string): Promise<number> {
  return stat(homePaths(home).adminSocket).then(
    ({ mtimeMs }) => mtimeMs,
    () => 0,
  );
}
